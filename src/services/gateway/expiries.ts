import { Inject, Injectable } from '@nestjs/common';
import type { LogTime } from '../../shared/protocol/expiry.js';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import {
  NoLeaderError,
  OutcomeUnknownError,
  OutdatedChangeError,
  OverloadedError,
  StorageFullError,
} from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import { encodeCommand, KeyValueStore } from '../../state-machine/index.js';
import type { RequestContext } from '../context/request-context.js';
import { scopeText } from '../context/expiry.js';
import type { Expiry } from '../context/expiry.js';
import { Problem } from '../context/problem.js';
import { ReadBarrier } from './read-barrier.js';
import { levelMin } from '../../shared/rules/minimum-level.js';

/** Only lets time pass. It needs no permission, and an overloaded node or a nearly full disk still accepts it. */
const tick = { idempotency: null, command: { kind: 'lease', step: 'expire' } } as const;

/** The part of this node's status that is the {@link Expiry.version} of what a request changes. */
type VersionSource = 'appliedIndex' | 'term';

/**
 * Admits the expiries of requests, and tells clients the log time (ADR 36). Whether a request has expired is decided where it takes
 * effect, because this node can stall after any check. Every asynchronous method can throw `ConsensusError`.
 */
@Injectable()
export class Expiries {
  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /**
   * @returns The expiry to enforce; undefined if the call has none.
   * @throws Problem EXPIRY_REJECTED if the call asks for the time, or is meant for another cluster or epoch.
   */
  async admit(context: RequestContext, source?: VersionSource): Promise<Expiry | undefined> {
    const { expiry } = context;
    if (expiry === undefined) {
      return undefined;
    }
    await this.barrier.requireLevel(levelMin, context.deadline);
    if (expiry.clusterId === null || expiry.clusterId !== this.raft.clusterId) {
      throw this.rejection(await this.nowMs(context), source);
    }
    return expiry;
  }

  /**
   * Runs a change that bypasses the state machine, and so has no idempotency record. It must throw OutdatedChangeError if it has expired or
   * its version is outdated, and it must outdate that version by taking effect.
   *
   * @throws Problem EXPIRY_REJECTED.
   */
  async guard<T>(
    context: RequestContext,
    source: VersionSource,
    change: (expiry: Expiry | undefined) => Promise<T>,
  ): Promise<T> {
    const expiry = await this.admit(context, source);
    try {
      return await change(expiry);
    } catch (error) {
      throw error instanceof OutdatedChangeError ? this.rejection(await this.nowMs(context), source) : error;
    }
  }

  /** For a guarded change that has no log entry of its own. @throws OutdatedChangeError. */
  async requireUnexpired(context: RequestContext, expiry: Expiry | undefined): Promise<void> {
    if (expiry !== undefined && (await this.nowMs(context)) >= expiry.expiresMs) {
      throw new OutdatedChangeError('the change has expired');
    }
  }

  /** Call it when an entry of the call has just been applied. At other moments the time of this node can be hours old. */
  reportTime(context: RequestContext): void {
    context.recordLogTime?.(this.logTime(this.store.peek().timeMs));
  }

  rejection(logTimeMs: number, source?: VersionSource): Problem {
    return new Problem(
      'EXPIRY_REJECTED',
      'The Raftdb-Expiry has passed, lies beyond the retention, or has an outdated scope. This attempt changed nothing. Choose a new expiry only if no earlier attempt can have taken effect.',
      { members: { ...this.logTime(logTimeMs, source && this.raft.status()[source]) } },
    );
  }

  /**
   * The time of a new entry, behind which no later leader can fall. If there can be none, an estimate must do: the request may be the
   * delete or the removal of a member that lets the log grow again.
   */
  private async nowMs({ deadline }: RequestContext): Promise<number> {
    try {
      await this.raft.proposeOwn(encodeCommand(tick), deadline);
    } catch (error) {
      const { leaderTime } = this.raft;
      if (leaderTime !== null) {
        return leaderTime.logMs;
      }
      if (!(error instanceof OverloadedError || error instanceof StorageFullError)) {
        throw error instanceof OutcomeUnknownError ? new NoLeaderError('the leader did not respond in time') : error;
      }
    }
    return this.store.peek().timeMs;
  }

  private logTime(logTimeMs: number, version?: number): LogTime {
    const scope = scopeText(this.raft.clusterId ?? '', version);
    return { logTimeMs, scope, retentionMs: this.settings.idempotencyRetentionMs };
  }
}
