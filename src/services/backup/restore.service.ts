import { randomUUID } from 'node:crypto';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import type { Restored } from '../../shared/protocol/answers.js';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { ConsensusError, OutcomeUnknownError } from '../../consensus/callers/consensus.errors.js';
import { withinTime } from '../../consensus/callers/within-time.js';
import { RaftService } from '../../consensus/raft.service.js';
import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { counted } from '../../shared/lib/counted.js';
import { lowestBase, WrongClockError } from '../../shared/rules/revision-bump.js';
import { sizeText } from '../../shared/lib/size-text.js';
import { NodeLifecycle } from '../../platform/lifecycle/node-lifecycle.js';
import { AuditLog } from '../auth/audit-log.js';
import { RevocationMonitor } from '../auth/revocation-monitor.js';
import { RestoreClock } from './restore-clock.js';
import { leftOutText, refusalTexts, RestoreSteps } from './restore-steps.js';
import type { StagingStep } from './restore-steps.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { withTimeout } from '../context/request-context.js';
import { Expiries } from '../gateway/expiries.js';
import { encodeFor, Gateway } from '../gateway/gateway.js';
import type { Handlers, Proposal } from '../gateway/gateway.js';
import { refuseWith } from '../gateway/refusals.js';
import { QuotaService } from '../quota/quota.service.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { Idempotency, RestoreCommand, Result } from '../../state-machine/index.js';

/** How long a step is retried while the cluster has no leader, in milliseconds. */
const leaderlessMsMax = 30_000;
/**
 * How long a step is retried otherwise. A restore can fill the log, and then waits for a snapshot of the old and the
 * staged keys.
 */
const overloadedMsMax = 5 * 60_000;
const pauseMs = 200;

/** Interval at which a restore logs its progress, in milliseconds. */
const progressMs = 5000;

/** After these consensus errors, the same step is proposed again. No step takes effect twice. */
const transientCodes = ['NO_LEADER', 'OVERLOADED', 'OUTCOME_UNKNOWN', 'STARTING'];

/** Stands for the digest of a backup that has not been read yet. No record has its fingerprint. */
const placeholderDigest = new Uint8Array(1);

export interface RestoreOptions {
  /** The backup. */
  readonly body: Readable;
  /** Added to the revision. */
  readonly bump: number;
  /** Whether the backup of a cluster that required tokens may go into one that does not. */
  readonly allowsOpen: boolean;
  /**
   * Identifies retries of this restore by the digest of its backup; null if the client has sent no idempotency key.
   *
   * @throws Problem INVALID_PARAMETER, OUTCOME_UNKNOWN.
   */
  readonly idempotencyOf: (digest: Uint8Array) => Idempotency | null;
}

interface Upload extends RestoreOptions {
  /** With it, `begin` looks for the record of an earlier `commit`. Null if the request does not expire. */
  readonly lookup: Idempotency | null;
  readonly clock: RestoreClock;
}

/** Why nothing more is staged: the quota is exhausted, or the idempotency key has a record already. */
type StagingEnd = 'STORAGE_FULL' | 'IDEMPOTENCY_KEY_REUSED';

/** Replaces all keys of the running cluster by those of a backup. */
@Injectable()
export class RestoreService {
  private readonly logger = new Logger('Restore');
  /** Only one restore at a time, since each keeps a part of its backup in memory. */
  private isBusy = false;
  private readonly stopping: AbortSignal;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly audit: AuditLog,
    private readonly revocationMonitor: RevocationMonitor,
    private readonly quota: QuotaService,
    private readonly expiries: Expiries,
    @Inject(SETTINGS) private readonly settings: Settings,
    lifecycle: NodeLifecycle,
  ) {
    this.stopping = lifecycle.createSignal();
  }

  /**
   * Stages the keys of the backup in `body` through the log and activates them with one command, so that no read sees a
   * part of them. A damaged backup changes nothing.
   *
   * @throws Problem, ConsensusError.
   */
  async restore(context: RequestContext, options: RestoreOptions): Promise<Restored> {
    const expiry = await this.expiries.admit(context);
    if (this.isBusy) {
      throw new Problem('OVERLOADED', 'A restore is in progress on this node. Retry later.');
    }
    const id = randomUUID();
    // An invalid idempotency key is refused before the body is read.
    const idempotency = this.idempotency(options, id, placeholderDigest);
    const clock = new RestoreClock(this.store);
    const upload = { ...options, clock, lookup: expiry === undefined ? null : idempotency };
    const { bump } = options;
    const revisions = { bump, storeRevision: this.raft.status().revision, base: baseNow(bump) };
    const steps = new RestoreSteps(id, revisions, clock.startMs);
    this.isBusy = true;
    try {
      const did = { action: 'restore', on: {} };
      const revision = await this.audit.during(context, did, () =>
        this.run(context, steps, upload).catch(refuseMalformed),
      );
      this.logger.log(
        `${counted(steps.keyCount, 'key was', 'keys were')} restored, the revision is ${revision}${leftOutText(steps.leftOut)}`,
      );
      return { revision, keys: steps.keyCount, leftOut: steps.leftOut };
    } catch (error) {
      if (steps.hasBegun) {
        await this.giveUp(context, id);
      }
      throw error;
    } finally {
      this.isBusy = false;
    }
  }

  /** Advises deleting keys only if the backup, which is verified by now, would fit then. */
  private tooLarge({ usedBytes: backupBytes }: RestoreSteps): Problem {
    const { usedBytes, limitBytes } = this.quota.usage();
    const remedy =
      backupBytes <= limitBytes
        ? 'It is valid and fits into an empty store: delete the current keys first, or raise the quota.'
        : 'Deleting keys will not help: give every member more memory or a higher --store-bytes-max.';
    const detail = `The backup does not fit: it needs ${sizeText(backupBytes)}, and the store uses ${sizeText(usedBytes)} of ${sizeText(limitBytes)}. Nothing was changed. ${remedy}`;
    return new Problem('STORAGE_FULL', detail, { members: { usedBytes, limitBytes } });
  }

  /**
   * A backup that does not fit is still read to its end. The error needs its size, and a retry of a finished restore
   * needs its digest to get the remembered response.
   *
   * @returns The revision with the restored keys.
   */
  private async run(context: RequestContext, steps: RestoreSteps, upload: Upload): Promise<number> {
    let stopped: StagingEnd | null = null;
    let shownMs = performance.now();
    for await (const piece of this.bodyPieces(context, upload.body)) {
      const completed = [...steps.add(piece)];
      await this.requireProtection(steps, upload);
      for (const step of completed) {
        stopped ??= await this.stage(context, step, upload);
      }
      if (performance.now() - shownMs > progressMs) {
        shownMs = performance.now();
        this.logger.log(`restoring: ${steps.keyCount} of ${steps.header?.keyCount ?? 0} keys`);
      }
    }
    for (const step of steps.end()) {
      if (step.step === 'commit') {
        const commit = { command: step, idempotency: this.idempotency(upload, step.id, steps.digest) };
        return this.send(context, commit, {
          written: ({ revision }) => revision,
          restoreRefused: refuseWith(stopped === 'STORAGE_FULL' ? () => this.tooLarge(steps) : refusal),
        });
      }
      stopped ??= await this.stage(context, step, upload);
    }
    throw new Error('a restore ends with its commit');
  }

  /** Asks the leader before it refuses, since this node may lag. @throws Problem CONFLICT. */
  private async requireProtection({ header }: RestoreSteps, { allowsOpen }: Upload): Promise<void> {
    if (header?.requiresTokens !== true || allowsOpen || this.store.peek().auth.tokens.required) {
      return;
    }
    await this.raft.read('consistent', { timeoutMs: this.settings.requestTimeoutMs });
    if (!this.store.peek().auth.tokens.required) {
      throw new Problem(
        'CONFLICT',
        'The backup is of a cluster that required tokens, but anybody could read it in this one. Require tokens first, or send "Raftdb-Allow: open" (allowOpen in the client). Nothing was changed.',
      );
    }
  }

  /**
   * The pieces of a body as they arrive. Stopping early leaves the stream open, so that a response can still be sent.
   *
   * @throws Problem REQUEST_TIMEOUT, UNAUTHENTICATED, FORBIDDEN, or BAD_REQUEST if the client closed the connection.
   */
  private async *bodyPieces(context: RequestContext, body: Readable): AsyncGenerator<Uint8Array, void> {
    const pieces = body.iterator({ destroyOnReturn: false });
    for (;;) {
      const arrival = nextWithin(pieces, this.settings.httpRequestTimeoutMs);
      const next = await this.revocationMonitor.during(context, [{ access: 'admin' }], arrival);
      if (next.done === true) {
        return;
      }
      yield next.value as Uint8Array;
    }
  }

  /**
   * Without a key from the client, the restore gets one of its own, because its last step may be proposed more than
   * once.
   */
  private idempotency({ idempotencyOf }: RestoreOptions, id: string, digest: Uint8Array): Idempotency {
    return (
      idempotencyOf(digest) ?? {
        key: `restore-${id}`,
        fingerprint: Buffer.from(digest).toString('base64url'),
        retentionMs: this.settings.idempotencyRetentionMs,
      }
    );
  }

  /** @returns Null if the step was applied. */
  private async stage(
    context: RequestContext,
    command: StagingStep,
    { lookup, clock }: Upload,
  ): Promise<StagingEnd | null> {
    if (command.step === 'chunk') {
      clock.toLogTime(command.records);
    }
    const step = { idempotency: command.step === 'begin' ? lookup : null, command };
    const handlers = { staged: () => null, restoreRefused: refuseWith(refusal) };
    return this.send<StagingStep, null>(context, step, handlers).catch((error: unknown) => {
      if (error instanceof Problem && (error.code === 'STORAGE_FULL' || error.code === 'IDEMPOTENCY_KEY_REUSED')) {
        return error.code;
      }
      throw error;
    });
  }

  /**
   * Proposes a step until it is applied or refused.
   *
   * @throws OutcomeUnknownError if an earlier attempt at the last step may have taken effect, even if later ones failed
   * for certain.
   */
  private async send<C extends RestoreCommand, T>(
    context: RequestContext,
    step: Proposal<C>,
    handlers: Handlers<C, T>,
  ): Promise<T> {
    this.requireSendable(encodeFor(context.client, step).length);
    const sinceMs = performance.now();
    // An upload may take any time. A retry's `begin` discards what this attempt has staged, so the later steps need no
    // expiry.
    const expiry = step.command.step === 'begin' ? context.expiry : undefined;
    let unknown: ConsensusError | null = null;
    for (;;) {
      try {
        return await this.gateway.propose(withTimeout(context, this.settings.requestTimeoutMs, expiry), step, handlers);
      } catch (error) {
        if (step.command.step === 'commit' && error instanceof OutcomeUnknownError) {
          unknown = error;
        }
        const mayRetry = performance.now() - sinceMs < this.patienceMs(context, error);
        if (!mayRetry || !(await sleep(pauseMs, true, { signal: this.stopping }).catch(() => false))) {
          throw unknown ?? error;
        }
      }
    }
  }

  /** For how long a step is retried after this error. */
  private patienceMs(context: RequestContext, error: unknown): number {
    if (!(error instanceof ConsensusError) || !transientCodes.includes(error.code)) {
      return 0;
    }
    return this.raft.leaderId === null || context.isGone() ? leaderlessMsMax : overloadedMsMax;
  }

  /** A command that is too long for a message to a peer would block the log for good. */
  private requireSendable(bytes: number): void {
    const { frameBytesMax, proposalsPendingBytesMax } = this.settings;
    const commandBytesMax = Math.floor((Math.min(frameBytesMax, proposalsPendingBytesMax) * 3) / 4);
    if (bytes > commandBytesMax) {
      throw new Problem(
        'VALUE_TOO_LARGE',
        `A part of the backup has ${bytes} bytes, this cluster carries ${commandBytesMax}: raise frame-bytes-max and proposals-pending-bytes-max on every node. Nothing was changed.`,
      );
    }
  }

  /** Drops the staged keys. If that fails, the state machine drops them after a while. */
  private async giveUp(context: RequestContext, id: string): Promise<void> {
    const abort = { idempotency: null, command: { kind: 'restore', id, step: 'abort' } } as const;
    const call = withTimeout(context, this.settings.requestTimeoutMs);
    await this.gateway.propose(call, abort, { staged: () => undefined }).catch(() => undefined);
  }
}

/** Why a step was refused. The keys stay as they were. */
function refusal({ reason }: Result<'restoreRefused'>): Problem {
  return new Problem(reason === 'unknown' ? 'RESTORE_SUPERSEDED' : 'INVALID_BACKUP', sentence(refusalTexts[reason]));
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}; nothing was changed.`;
}

/** @param pauseMs - How long the client may send nothing. */
async function nextWithin(pieces: AsyncIterator<unknown>, pauseMs: number): Promise<IteratorResult<unknown, unknown>> {
  const next = await withinTime(pieces.next(), pauseMs).catch(() => {
    throw new Problem('BAD_REQUEST', 'The body is truncated. Send the complete body.');
  });
  if (next === null) {
    throw new Problem('REQUEST_TIMEOUT', 'Timed out waiting for the rest of the body; nothing was changed.');
  }
  return next;
}

function baseNow(bump: number): number {
  try {
    return lowestBase(bump, Date.now());
  } catch (error) {
    throw error instanceof WrongClockError ? new Problem('CONFLICT', sentence(error.message)) : error;
  }
}

function refuseMalformed(error: unknown): never {
  throw error instanceof MalformedBytesError ? new Problem('INVALID_BACKUP', sentence(error.message)) : error;
}
