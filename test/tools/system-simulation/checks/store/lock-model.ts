import type { Change } from '../../../../../src/shared/protocol/answers.js';
import type { Entry } from '../../../../../src/raft/index.js';
import { leaseText, readBatchResults } from '../../../../../src/state-machine/index.js';
import type {
  BatchResult,
  CommandEnvelope,
  CommandResult,
  Fence,
  LeaseId,
} from '../../../../../src/state-machine/index.js';
import type { Revision } from '../../cluster/epoch.js';
import type { Report } from '../../report.js';
import { dataPrefix } from '../watch-check.js';
import { TokenModel } from './token-model.js';

/** Each value of this key is the {@link Fence} that its request carried. That exposes a fence which never reaches the log. */
export const fencedKey = `${dataPrefix}fenced`;

/** See docs/reference/guarantees.md. */
const lateMsMax = 2000;

interface Applied extends CommandEnvelope {
  readonly entry: Entry;
  readonly result: CommandResult;
  readonly revisions: readonly Revision[];
}

interface Request {
  readonly lock: string;
  readonly lease: LeaseId;
  /** 0 if the lease existed before the request. */
  readonly ttlMs: number;
}

type Holder = Request & Fence & { readonly grantIndex: number };

/** Derives the holders of locks and the ends of their leases from one log, and judges each command by them. All times are log time. */
export class LockModel {
  private nowMs = 0;
  private readonly tokens = new TokenModel();
  /** By the key that a grant creates. */
  private readonly requests = new Map<string, Request>();
  /** By the name of the lock. */
  private readonly holders = new Map<string, Holder>();
  private readonly leases = new Map<LeaseId, { readonly ttlMs: number; endsMs: number }>();
  /** The lease of each key that a single put has attached to one. */
  private readonly attached = new Map<string, LeaseId>();

  constructor(private readonly report: Report) {}

  apply(applied: Applied): void {
    const { entry, command, result, revisions } = applied;
    this.nowMs = Math.max(this.nowMs, entry.timeMs);
    this.tokens.apply(applied, result);
    this.noteRequest(applied);
    this.judgeFences(applied);
    if (command.kind === 'restore' && revisions.some(({ isRestore }) => isRestore)) {
      this.holders.clear();
      this.leases.clear();
      this.attached.clear();
    }
    for (const change of revisions.flatMap(({ isRestore, changes }) => (isRestore ? [] : changes))) {
      this.onChange(change, applied);
    }
    this.judgeRenewals(applied);
    if (result.kind === 'expired' && !result.hasMore) {
      for (const { lease } of this.holders.values()) {
        this.requireNotOverdue(lease, 'survived an expire command');
      }
    }
  }

  /** Call it right after that entry. */
  grantsOf({ index }: Entry): Fence[] {
    return [...this.holders.values()].filter(({ grantIndex }) => grantIndex === index);
  }

  /** The result names the lease, because a retry continues with that of the first attempt. */
  private noteRequest({ command, result }: Applied): void {
    if (!('lease' in result && 'ttlMs' in command)) {
      return;
    }
    const [{ lease }, { ttlMs }] = [result, command];
    if (command.kind === 'lock') {
      this.requests.set(`${command.name}/${leaseText(lease)}`, { lock: command.name, lease, ttlMs });
    } else if (!this.leases.has(lease)) {
      this.leases.set(lease, { ttlMs, endsMs: this.nowMs + ttlMs });
    }
  }

  private judgeFences(applied: Applied): void {
    for (const [fence, result] of fencedParts(applied)) {
      const holder = this.holders.get(fence.lock);
      if (result?.kind === 'lockLost') {
        this.report.count('formerFenceRefused');
        if (holder?.fence === fence.fence) {
          this.requireEnded(holder.lease, 'had its fence refused');
        }
      } else if (
        result &&
        'revision' in result &&
        applied.revisions.some((each) => each.revision === result.revision)
      ) {
        // The remembered result of a retry names an earlier revision.
        this.requireHeld(fence);
      }
    }
  }

  private onChange(change: Change, { command, entry }: Applied): void {
    const request = this.requests.get(change.key);
    if (request === undefined) {
      this.noteAttached(change.key, command);
      if (change.type === 'put' && change.key === fencedKey) {
        this.requireHeld(change.value as Fence);
      }
    } else if (change.type === 'put') {
      this.grant({ ...request, fence: change.createRevision, grantIndex: entry.index });
    } else {
      if (change.reason === 'expired') {
        this.report.count('lockExpired');
        this.requireEnded(request.lease, 'expired');
      }
      // A plain delete of the key leaves the lease.
      if (change.reason !== 'deleted' || (command.kind === 'lock' && request.ttlMs > 0)) {
        this.leases.delete(request.lease);
      }
      this.holders.delete(request.lock);
    }
  }

  private noteAttached(key: string, command: Applied['command']): void {
    const lifetime = command.kind === 'put' ? command.lifetime : undefined;
    if (lifetime !== undefined && 'lease' in lifetime) {
      this.attached.set(key, lifetime.lease);
    } else {
      this.attached.delete(key);
    }
  }

  private grant(holder: Holder): void {
    const { lock, lease, ttlMs, fence } = holder;
    const former = this.holders.get(lock);
    if (former?.lease === lease) {
      this.requireEnded(lease, 'got its lock again');
    } else if (former !== undefined) {
      this.report.violate('fencing', `${lock} was granted with fence ${fence} while fence ${former.fence} held it`);
    }
    this.holders.set(lock, holder);
    if (this.remainingMs(lease) <= 0) {
      this.leases.set(lease, { ttlMs, endsMs: this.nowMs + ttlMs });
    }
  }

  private judgeRenewals({ command, actor, result }: Applied): void {
    if (result.kind === 'locked' && 'name' in command) {
      const holder = this.holders.get(command.name);
      if (holder?.lease !== result.lease || holder.fence !== result.fence) {
        this.report.violate('fencing', `a request for ${command.name} got fence ${result.fence}, which is not its own`);
      }
      this.judgeRenewal(result.lease, actor, true);
    } else if (result.kind === 'forbidden' && command.kind === 'lock' && 'key' in result.need) {
      this.report.count('lockRetryForbidden');
    } else if (result.kind === 'keptAlive' && 'ids' in command) {
      for (const [position, lease] of command.ids.entries()) {
        this.judgeRenewal(lease, actor, result.ttlsMs[position] !== null);
      }
    }
  }

  private judgeRenewal(lease: LeaseId, actor: Applied['actor'], isRenewed: boolean): void {
    const held = [...this.holders.values()].filter((holder) => holder.lease === lease);
    const keys = [...this.attached].flatMap(([key, id]) => (id === lease ? key : []));
    const isPermitted = [...held.map(({ lock }) => `${lock}/`), ...keys].every((key) =>
      this.tokens.mayWrite(actor, key),
    );
    if (isRenewed && !isPermitted) {
      this.report.violate('permissions', `lease ${leaseText(lease)} was renewed without permission for its keys`);
    } else if (isRenewed) {
      this.renew(lease);
    } else if (isPermitted && held.length > 0) {
      this.requireEnded(lease, 'had its keepalive refused');
    }
  }

  private renew(id: LeaseId): void {
    const lease = this.leases.get(id);
    this.requireNotOverdue(id, 'was renewed');
    if (lease !== undefined) {
      lease.endsMs = this.nowMs + lease.ttlMs;
    }
  }

  private requireHeld({ lock, fence }: Fence): void {
    const holder = this.holders.get(lock);
    this.report.count('fencedWriteApplied');
    if (holder?.fence === fence) {
      this.requireNotOverdue(holder.lease, 'had its fence accepted');
    } else {
      this.report.violate('fencing', `fence ${fence} of ${lock} was accepted while ${holder?.fence ?? 'none'} held it`);
    }
  }

  private requireEnded(lease: LeaseId, what: string): void {
    if (this.remainingMs(lease) > 0) {
      this.report.violate('lifetime', `lease ${leaseText(lease)} ${what} ${this.remainingMs(lease)} ms before its end`);
    }
  }

  private requireNotOverdue(lease: LeaseId, what: string): void {
    if (this.remainingMs(lease) < -lateMsMax) {
      this.report.violate('lifetime', `lease ${leaseText(lease)} ${what} ${-this.remainingMs(lease)} ms after its end`);
    }
  }

  private remainingMs(lease: LeaseId): number {
    return (this.leases.get(lease)?.endsMs ?? -Infinity) - this.nowMs;
  }
}

/** The writes and releases of a command that carry a fence. A write that the first attempt of its batch skipped has no result. */
function fencedParts({
  command,
  fence,
  result,
}: Applied): (readonly [Fence, CommandResult | BatchResult | undefined])[] {
  if (command.kind === 'batch' && result.kind === 'batch') {
    const results = readBatchResults(result.results);
    return command.writes.flatMap((write) =>
      write.fence ? [[write.fence, results.get(write.position)] as const] : [],
    );
  }
  if (command.kind === 'lock' && command.step === 'release') {
    return [[{ lock: command.name, fence: command.fence }, result]];
  }
  return fence === undefined ? [] : [[fence, result]];
}
