import type { Entry } from '../../../src/raft/index.js';
import { decodeCommand } from '../../../src/state-machine/index.js';
import { CallCheck } from './checks/call-check.js';
import { CounterCheck } from './checks/counter-check.js';
import { requireErasedState } from './checks/erasure-check.js';
import { UpdateCheck } from './checks/update-check.js';
import { JobCheck } from './checks/job-check.js';
import { LockCheck } from './checks/lock-check.js';
import { MembershipCheck } from './checks/membership-check.js';
import { PeriodCheck } from './checks/period-check.js';
import { PermissionCheck } from './checks/permission-check.js';
import { ProgressCheck } from './checks/progress-check.js';
import { ReadCheck } from './checks/read-check.js';
import { SemaphoreCheck } from './checks/semaphore-check.js';
import { LockAudit } from './checks/store/lock-audit.js';
import { TransactionCheck } from './checks/store/transaction-check.js';
import { WriteCheck } from './checks/write-check.js';
import { Deployment } from './cluster/deployment.js';
import type { Epoch, Revision } from './cluster/epoch.js';
import { Ledger } from './cluster/ledger.js';
import { Durations } from './faults/durations.js';
import { LateRequests } from './faults/late-requests.js';
import type { Dice } from './kernel/dice.js';
import type { Kernel } from './kernel/kernel.js';
import type { VirtualClock } from './kernel/virtual-clock.js';
import { Administrator } from './operator/administrator.js';
import { probeDeposedLeaders } from './operator/deposed-leader.js';
import { Maintenance } from './operator/maintenance.js';
import { Operator } from './operator/operator.js';
import type { ClientModule, ServerModule } from './product/load.js';
import type { Program } from './program/program.js';
import type { Report } from './report.js';
import type { Run, Workload } from './run.js';
import { workloadOf } from './run.js';
import type { ServerRequest } from './traffic/exchange.js';
import { Tokens } from './traffic/tokens.js';
import { Traffic } from './traffic/traffic.js';
import type { Served } from './traffic/traffic.js';

/**
 * - `faults`: faults begin.
 * - `waiting`: long faults go on. Programs write only around the end of each.
 * - `calm`: all faults have ended.
 * - `quiet`: programs start no further writes, locks or jobs.
 * - `idle`: they have exited.
 */
type Phase = 'faults' | 'waiting' | 'calm' | 'quiet' | 'idle';

/** What all parts of one run share. It passes commits and requests on to the checks. */
export class World {
  readonly clock: VirtualClock;
  readonly dice: Dice;
  readonly client: ClientModule;
  readonly server: ServerModule;
  readonly workload: Workload;
  readonly deployment: Deployment;
  readonly durations: Durations;
  readonly operator: Operator;
  readonly administrator: Administrator;
  readonly maintenance = new Maintenance(this);
  /** All that have started, also those that have exited or were killed. */
  readonly programs: Program[] = [];
  readonly ledger = new Ledger(this);
  readonly traffic = new Traffic(this);
  readonly tokens = new Tokens();
  readonly lateRequests = new LateRequests(this);
  readonly locks = new LockCheck(this);
  readonly writes = new WriteCheck(this);
  readonly reads = new ReadCheck(this);
  readonly calls = new CallCheck(this);
  readonly progress = new ProgressCheck(this);
  readonly periods = new PeriodCheck(this);
  readonly jobs = new JobCheck(this);
  readonly permits = new SemaphoreCheck(this);
  readonly updates = new UpdateCheck(this);
  readonly counters = new CounterCheck(this);
  readonly membership = new MembershipCheck(this);
  readonly permissions = new PermissionCheck(this);
  readonly transactions = new TransactionCheck(this);
  readonly lockAudit = new LockAudit(this);
  /** When the latest restore, recovery or rebuild discarded writes. */
  resetMs = -Infinity;
  /** Whether a new epoch is applying the entries that its recovery has written. */
  isRecovering = false;
  /** The probability that a fault hits a request outside an outage. */
  noise = 0;
  phase: Phase = 'faults';
  /** Until when programs write in the phase `waiting`. */
  awakeUntilMs = 0;
  private restoreCount = 0;

  constructor(
    readonly kernel: Kernel,
    readonly report: Report,
    product: { readonly client: ClientModule; readonly server: ServerModule },
    run: Run,
  ) {
    ({ clock: this.clock, dice: this.dice } = kernel);
    ({ client: this.client, server: this.server } = product);
    this.workload = workloadOf(run);
    this.deployment = new Deployment(this, this.dice.fork());
    this.durations = new Durations(this, this.dice.fork(), run.length);
    this.operator = new Operator(this);
    this.administrator = new Administrator(this, this.dice.fork());
  }

  /** The latest one. */
  get epoch(): Epoch {
    const epoch = this.ledger.epochs.at(-1);
    if (epoch === undefined) {
      throw new Error('No cluster has started.');
    }
    return epoch;
  }

  get runningPrograms(): Program[] {
    return this.programs.filter(({ isRunning, process }) => isRunning && process.state !== 'dead');
  }

  /** Whether programs start no writes, locks or jobs. */
  get isQuiet(): boolean {
    return this.phase === 'quiet' || (this.phase === 'waiting' && this.clock.nowMs > this.awakeUntilMs);
  }

  enter(phase: Phase): void {
    this.phase = phase;
    this.report.headline(`phase: ${phase}`);
  }

  /** A node has applied an entry that none has applied before. */
  commit(epoch: Epoch, entry: Entry): void {
    const { members } = epoch;
    const commit = epoch.append(entry, this.clock.nowMs);
    const { revisions } = commit;
    if (epoch !== this.epoch) {
      return;
    }
    this.permissions.onCommit();
    this.lockAudit.onCommit(entry);
    requireErasedState(this, commit);
    if (commit.result?.kind === 'prefixFull') {
      this.report.count('writeRefusedAtFullPrefix');
    }
    probeDeposedLeaders(this);
    if (epoch.members !== members) {
      this.membership.onChange(members, entry);
    } else if (revisions[0]?.isRestore === true) {
      this.onRestore(entry);
    } else {
      revisions.forEach(this.onRevision.bind(this));
    }
  }

  /** The latest epoch has what its survivor had of the committed log. */
  onRecovery(): void {
    this.isRecovering = true;
    this.resetMs = this.clock.nowMs;
    this.permissions.forgetAll();
    this.locks.onRecovery();
  }

  onRebuild(): void {
    this.resetMs = this.clock.nowMs;
    this.permissions.forgetAll();
    this.locks.removeAll();
  }

  onSent(request: ServerRequest): void {
    this.report.requests += 1;
    this.calls.onSent(request);
    this.writes.onSent(request);
  }

  onServed(served: Served): void {
    this.calls.onServed(served);
    this.locks.onServed(served);
    this.writes.onServed(served);
    this.counters.onServed(served);
  }

  private onRevision(revision: Revision): void {
    this.transactions.onRevision(revision);
    for (const change of revision.changes) {
      const what = change.type === 'put' ? JSON.stringify(change.value).slice(0, 20) : change.reason;
      this.report.trace(`revision ${revision.revision}: ${change.key} ${what}`);
      this.locks.onChange(change);
      this.writes.onChange(change, revision);
      this.updates.onChange(change);
      this.counters.onChange(change, revision.revision);
      this.jobs.onChange(change);
      this.progress.onChange(change);
    }
  }

  /** The last entry of a recovery raises the revision too, but keeps all keys. */
  private onRestore({ data }: Entry): void {
    this.resetMs = this.clock.nowMs;
    if (decodeCommand(data).command.kind === 'level') {
      this.isRecovering = false;
      this.lockAudit.onRecovered();
      return;
    }
    this.report.headline('the backup has replaced all keys');
    this.report.count('restore');
    this.locks.removeAll();
    this.restoreCount += 1;
    if (this.restoreCount > this.administrator.restoreCount) {
      this.report.violate('at-most-once', 'a restore took effect twice');
    }
  }
}
