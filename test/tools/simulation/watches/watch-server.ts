import { historyLevel } from '../../../../src/state-machine/index.js';
import type { ReadConfirmation } from '../../../../src/raft/index.js';
import { WatchHub } from '../../../../src/services/watch/hub/hub.js';
import type { Begin } from '../../../../src/services/watch/hub/hub.js';
import type { Reader } from '../../../../src/services/watch/hub/reader.js';
import type { Subscription } from '../../../../src/services/watch/hub/subscription.js';
import { holds } from '../checkers/violation.js';
import type { WatchParameters } from '../parameters.js';
import type { SimProcess } from '../sim-process.js';
import { electionTimeoutMs } from '../sim-world.js';
import type { Socket } from './socket.js';

/** Milliseconds of the hub in an election timeout: its signs of progress come after five of them. */
const hubMsPerTimeout = 3_000;

/** How often the hub finds that time has passed since it last looked, and how much: so its work is cut at every place. */
const passRate = 0.1;
const passMs = 2;

/** How often a node that is behind a reader gives it to the hub without catching up first. */
const heldBackRate = 0.5;

/** A cursor that the history does not reach back to. */
const nowhere = -1;

/** Lets readers follow the changes at one process: the shipped hub, and around it what `WatchService` does. */
export class WatchServer {
  private readonly hub: WatchHub;
  private readonly timeoutMs: number;
  private passedMs = 0;
  private leaderlessLooks = 0;

  constructor(
    readonly process: SimProcess,
    { batchBytes, partBytes }: WatchParameters,
  ) {
    const { world, stateMachine } = process;
    this.timeoutMs = electionTimeoutMs(world.parameters);
    this.hub = new WatchHub({
      store: stateMachine.store,
      nowMs: () => this.nowMs(),
      scheduler: {
        pause: (workedMs, work) => {
          const virtualMs = (workedMs / hubMsPerTimeout) * this.timeoutMs;
          world.timeline.after(virtualMs + 0.05, () => {
            process.readStale(work);
          });
        },
      },
      onWatched: (isWatched) => {
        process.submit({ type: 'watched', isWatched });
      },
      sizes: { batch: batchBytes, part: partBytes },
    });
    process.onChanged.push(() => {
      this.hub.wake();
    });
    this.tickLater();
  }

  /**
   * Adds a reader once this node is not behind its cursor.
   *
   * @param cursor - Null: it begins now, with the present keys.
   * @param onEnd - Gets null where the node refuses.
   */
  follow(
    { subscription, cursor }: { readonly subscription: Subscription; readonly cursor: number | null },
    socket: Socket,
    onEnd: (reader: Reader | null) => void,
  ): void {
    const { store } = this.process.stateMachine;
    const add = (): void => {
      onEnd(this.hub.add(subscription, this.beginAt(cursor), socket));
    };
    const addCaughtUp = (): void => {
      const { nodeId } = this.process;
      const revision = store.revision();
      holds(
        (cursor ?? 0) <= revision,
        'I32',
        () => `${nodeId} has revision ${revision} after a quorum had ${cursor ?? 0}`,
      );
      add();
    };
    const refuse = (): void => {
      onEnd(null);
    };
    if (store.level < historyLevel) {
      refuse();
      return;
    }
    this.read('contact', refuse, () => {
      // The hub holds a reader back where the node has not come to its place.
      const isHeldBack = this.process.world.random.watches.chance(heldBackRate);
      if (cursor !== null && cursor > store.revision() && !isHeldBack) {
        this.read('quorum', refuse, addCaughtUp);
      } else {
        add();
      }
    });
  }

  /** The reader has read: there is room for more. */
  resume(reader: Reader): void {
    this.process.readStale(() => {
      this.hub.resume(reader);
    });
  }

  /** The reader has gone. */
  remove(reader: Reader): void {
    this.process.readStale(() => {
      this.hub.remove(reader);
    });
  }

  /** The process ends in good order. */
  stop(): void {
    this.hub.end('SHUTTING_DOWN');
  }

  private beginAt(cursor: number | null): Begin {
    const { store } = this.process.stateMachine;
    return cursor === null
      ? { revision: store.revision(), withPresent: true }
      : { revision: cursor >= store.read().keyspace.oldestRevision ? cursor : nowhere, withPresent: false };
  }

  private read(confirmation: ReadConfirmation, refuse: () => void, then: () => void): void {
    const resolve = (): void => {
      this.process.afterTurn(then);
    };
    this.process.read(confirmation, { resolve, reject: refuse }, 2 * this.timeoutMs);
  }

  private nowMs(): number {
    const { clock, world } = this.process;
    this.passedMs += world.random.watches.chance(passRate) ? passMs : 0;
    return (clock.nowMs() / this.timeoutMs) * hubMsPerTimeout + this.passedMs;
  }

  private tickLater(): void {
    const { process } = this;
    process.world.timeline.after(this.timeoutMs, () => {
      if (process.phase === 'running') {
        this.tick();
      }
      if (process.phase !== 'gone') {
        this.tickLater();
      }
    });
  }

  private tick(): void {
    this.hub.tick();
    this.leaderlessLooks = this.process.state.leaderId === null ? this.leaderlessLooks + 1 : 0;
    if (this.leaderlessLooks > 2) {
      this.hub.end('NO_LEADER');
    }
  }
}
