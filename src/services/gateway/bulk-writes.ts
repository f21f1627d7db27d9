import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bulkCostMax, bulkWaitMsMax, smallWriteBytesMax, writeCost } from '../../lib/write-cost.js';
import { Problem } from '../call/problem.js';
import { WriteTurns } from './write-turns.js';
import type { WaitingCall } from './write-turns.js';

const colon = 0x3a;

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

  constructor(raft: RaftService, @Inject(SETTINGS) settings: Settings) {
    this.turns = new WriteTurns({
      costMax: Math.min(bulkCostMax, settings.proposalsPendingBytesMax / 2),
      countMax: settings.proposalsPendingMax / 2,
      waitersMax: settings.proposalsPendingMax,
      waitMsMax: bulkWaitMsMax,
      refuse: () => {
        raft.noteRefusal();
        return busy;
      },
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
    return this.turns.take(call, cost, write);
  }
}

/** An upper bound of the number of members in a JSON text. */
function countColons(text: Uint8Array): number {
  let count = 0;
  for (let place = text.indexOf(colon); place !== -1; place = text.indexOf(colon, place + 1)) {
    count += 1;
  }
  return count;
}
