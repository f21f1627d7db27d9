import { Injectable } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { Scheduler } from '../../consensus/ports/scheduler.port.js';
import { KeyValueStore, lockPermission } from '../../state-machine/index.js';
import type { RequiredPermission } from '../../state-machine/index.js';
import { Access, accessProblem } from '../auth/access.js';
import { RevocationMonitor } from '../auth/revocation-monitor.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { LagMonitor } from '../health/lag-monitor.js';
import { WatchHub } from './hub/hub.js';
import type { Begin } from './hub/hub.js';
import { WatchBegin } from './watch-begin.js';
import type { WatchRequest } from './watch-begin.js';

/** The interval of heartbeats, and of the checks for idle and disconnected readers. */
export const watchTickMs = 1000;

/** A watch that is authorized and knows where it begins. The protocol adds its outlet to the hub. */
export interface AdmittedWatch {
  readonly hub: WatchHub;
  readonly begin: Begin;
  /** For the events of a lock. */
  readonly holders: Pick<KeyValueStore, 'read' | 'revision'>;
  /** The error for a cursor that the history no longer reaches. */
  readonly whenGone: () => Problem;
  /** Calls `end` if the caller loses a permission. @returns What to call when the watch has ended. */
  onRefused(end: (problem: Problem) => void): () => void;
  /** Calls `end` within a second after the caller has disconnected. @returns What to call when the watch has ended. */
  onDisconnected(end: () => void): () => void;
  /** Calls `send` at each tick while the node is current. @returns What to call when the watch has ended. */
  onHeartbeat(send: () => void): () => void;
}

/** Lets clients follow the changes of keys. */
@Injectable()
@Periodic({ stage: 'listening' })
export class WatchService implements PeriodicTask, OnModuleDestroy {
  readonly intervalMs = watchTickMs;
  private readonly hub: WatchHub;
  private readonly heartbeats = new Set<() => void>();
  /** Requests for one answer. A server does not notice by itself that their clients have gone. */
  private readonly waiting = new Map<() => void, RequestContext>();

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly begin: WatchBegin,
    private readonly access: Access,
    private readonly revocationMonitor: RevocationMonitor,
    scheduler: Scheduler,
    private readonly lag: LagMonitor,
  ) {
    this.hub = new WatchHub({
      store,
      nowMs: () => performance.now(),
      scheduler,
      onWatched: (isWatched) => {
        raft.recordWatched('keys', isWatched);
      },
    });
    raft.onApplied(() => {
      this.hub.wake();
    });
    lag.onBehind((reason) => {
      this.hub.end(reason);
    });
  }

  get readerCount(): number {
    return this.hub.readerCount;
  }

  /** Ends all watches: an open answer would keep the server from closing. */
  onModuleDestroy(): void {
    this.hub.end('SHUTTING_DOWN');
  }

  /** @throws Problem, ConsensusError. */
  async admit(context: RequestContext, request: WatchRequest): Promise<AdmittedWatch> {
    await this.begin.reach(context, request);
    const permissions = permissionsOfWatch(request);
    this.access.require(context, permissions);
    const begin = this.begin.find(request);
    context.timeline?.enter('idle');
    return {
      hub: this.hub,
      begin,
      holders: this.store,
      whenGone: () => this.begin.gone(request.subscription),
      onRefused: (end) =>
        this.revocationMonitor.add(context, permissions, (refusal) => {
          end(accessProblem(refusal, context.client));
        }),
      onDisconnected: (end) => {
        this.waiting.set(end, context);
        return () => this.waiting.delete(end);
      },
      onHeartbeat: (send) => {
        this.heartbeats.add(send);
        return () => this.heartbeats.delete(send);
      },
    };
  }

  run(): void {
    if (this.lag.isCurrent) {
      this.hub.tick();
      for (const send of this.heartbeats) {
        send();
      }
    }
    this.waiting.forEach((context, end) => {
      if (context.isGone()) {
        end();
      }
    });
    if (this.hub.readerCount > 0) {
      // A node that loaded its data again has forgotten it.
      this.raft.recordWatched('keys', true);
    }
  }
}

/** What a client must be allowed to read for this. */
function permissionsOfWatch({ lock, subscription: { keys, prefixes } }: WatchRequest): readonly RequiredPermission[] {
  return lock === null
    ? [
        ...keys.map((key) => ({ access: 'read', key }) as const),
        ...prefixes.map((prefix) => ({ access: 'read', prefix }) as const),
      ]
    : [lockPermission(lock, 'read')];
}
