import { setTimeout as pause } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bulkCostMax, bulkWaitMsMax, smallWriteBytesMax, writeCost } from '../../lib/write-cost.js';
import { Problem } from '../call/problem.js';
import { TimeSlices } from '../call/time-slices.js';
import { WriteTurns } from './write-turns.js';
import type { WaitingCall } from './write-turns.js';

const colon = 0x3a;

/** A body with this many keys takes its turn alone, whatever follows them. */
const countedKeysMax = bulkCostMax / writeCost({ bytes: 0, keys: 1 });

/** A cheaper body is parsed within a few milliseconds. */
const pacedCostMin = 256 * 1024;

/** After a wide entry, the writes behind it get this long for their responses. */
const quietMs = 10;

const busy = new Problem(
  'OVERLOADED',
  'Large writes arrive faster than the cluster stores them; nothing was changed. Retry, or use a longer timeout.',
);

/** A request that writes keys, with its unparsed body. */
type WriteCall = WaitingCall & { readonly body: Uint8Array };

/**
 * Makes large writes take turns before their bodies are parsed, because parsed keys take many times the memory of their text. They
 * use at most half of the room for pending writes. Small writes never wait here (ADR 29).
 */
@Injectable()
export class BulkWrites {
  private readonly turns: WriteTurns;
  private readonly parsing = new TimeSlices(() => this.raft.hasPendingWrites);

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) settings: Settings,
  ) {
    this.turns = new WriteTurns({
      costMax: Math.min(bulkCostMax, settings.proposalsPendingBytesMax / 2),
      countMax: settings.proposalsPendingMax / 2,
      waitersMax: settings.proposalsPendingMax,
      waitMsMax: bulkWaitMsMax,
      refuse: () => this.refuse(),
    });
  }

  /**
   * Calls `write` when it is the turn of this request.
   *
   * @param shape - `members`: the body is an object that is parsed member by member.
   * @throws Problem OVERLOADED if that is not within half of its timeout, or within `bulkWaitMsMax`.
   */
  inTurn<T>(call: WriteCall, shape: 'value' | 'members', write: () => Promise<T>): Promise<T> {
    const { body } = call;
    if (body.length <= smallWriteBytesMax) {
      return write();
    }
    const cost = writeCost({ bytes: body.length, keys: shape === 'value' ? 1 : countColons(body) });
    if (cost < pacedCostMin) {
      return this.turns.take(call, cost, write);
    }
    const attempt = async (): Promise<T> => write();
    const untilMs = performance.now() + this.turns.waitMsOf(call);
    return this.turns.take(call, cost, async () => {
      if (cost >= bulkCostMax) {
        await this.afterWideEntry(untilMs);
      }
      return new Promise((resolve) => {
        this.parsing.run(() => {
          resolve(attempt());
        });
      });
    });
  }

  /** Parsing would prolong the wait of the writes behind a wide entry, and the leader would hold a second one back anyway. */
  private async afterWideEntry(untilMs: number): Promise<void> {
    let wasBusy: boolean;
    do {
      wasBusy = this.raft.hasWideEntry;
      if (wasBusy && performance.now() >= untilMs) {
        throw this.refuse();
      }
      await pause(quietMs);
    } while (wasBusy || this.raft.hasWideEntry);
  }

  private refuse(): Problem {
    this.raft.noteRefusal();
    return busy;
  }
}

/** An upper bound of the number of members in a JSON text, or an estimate of at least {@link countedKeysMax}. */
function countColons(text: Uint8Array): number {
  let count = 0;
  for (let place = text.indexOf(colon); place >= 0; place = text.indexOf(colon, place + 1)) {
    count += 1;
    if (count >= countedKeysMax) {
      return Math.ceil((count * text.length) / (place + 1));
    }
  }
  return count;
}
