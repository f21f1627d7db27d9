import { Injectable } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { Watch } from '../call/watch.js';
import { Gateway } from '../gateway/gateway.js';
import { lookIntervalMs, TimeToNote } from './time-to-note.js';

const proposalTimeoutMs = 2000;

const expire = { command: { kind: 'lease', step: 'expire' } } as const;

/** Lets the leader end leases, keys and locks whose time is over. A cluster without them writes nothing. */
@Injectable()
export class LeaseClock extends Watch {
  private readonly time: TimeToNote;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    store: KeyValueStore,
  ) {
    super();
    this.time = new TimeToNote(store, performance.now());
  }

  start(): void {
    this.time.end(performance.now());
    this.lookEvery(lookIntervalMs);
  }

  protected override async lookOnce(): Promise<void> {
    const isAwake = this.time.begin(performance.now());
    while (isAwake && this.time.isDue(this.raft.leaderTime?.logMs ?? null) && (await this.expire())) {
      // There is more that has ended.
    }
    this.time.end(performance.now());
  }

  /** @returns Whether there may be more that has ended. */
  private async expire(): Promise<boolean> {
    try {
      return await this.gateway.proposeOwn(
        expire,
        { timeoutMs: proposalTimeoutMs },
        { expired: ({ hasMore }) => hasMore },
      );
    } catch {
      // The next look tries again, if this node still leads.
      return false;
    }
  }
}
