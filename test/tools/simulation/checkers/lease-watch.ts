import type { CommandEnvelope, DeletionReason, KeyValueStore } from '../../../../src/state-machine/index.js';
import type { Model } from '../../../support/state-machine/model.js';
import { kept } from '../../../support/kept.js';
import type { LeaseParameters } from '../parameters.js';
import { AcknowledgedLocks } from './acknowledged-locks.js';
import { LeaseTimes } from './lease-times.js';
import type { Executed } from './lease-times.js';
import { LockOrder } from './lock-order.js';
import { holds } from './violation.js';

/** The locks of a run. */
export function lockNames({ locks }: LeaseParameters): string[] {
  return Array.from({ length: locks }, (_, position) => `lock${position}`);
}

/** Follows leases and locks over all committed commands, and tells the plain model of the keys what it does not know of them. */
export class LeaseWatch {
  readonly acknowledged: AcknowledgedLocks;
  private readonly names: readonly string[];
  private readonly times: LeaseTimes;
  private readonly order: LockOrder;
  /** Keys that can go or come by themselves. */
  private readonly keys = new Set<string>();

  constructor(parameters: LeaseParameters) {
    this.names = lockNames(parameters);
    this.acknowledged = new AcknowledgedLocks(this.names);
    this.times = new LeaseTimes(this.names);
    this.order = new LockOrder(this.names);
  }

  /** Who holds which lock, in words. */
  holdersOf(store: KeyValueStore): string {
    return this.names.map((name) => store.read().locks.holder(name)?.key ?? 'nobody').join(' ');
  }

  /**
   * Checks what a command did.
   *
   * @param leadersMs - How long leaders have led up to its entry, see `LeaderTime`.
   * @returns Whether the model can say the result: it knows no leases and locks.
   */
  note(executed: Executed, leadersMs: number): boolean {
    this.times.note(executed, leadersMs);
    this.acknowledged.note(executed);
    this.order.note(executed);
    const { envelope, result } = executed;
    const isRefused = result.kind === 'lockLost' || result.kind === 'leaseNotFound';
    return !isRefused && envelope.command.kind !== 'lease' && envelope.command.kind !== 'lock';
  }

  /**
   * Gives the model the keys that came and went with leases and locks.
   *
   * @returns These keys, with the reason why they went if they did.
   */
  takeChanges(model: Model, { entry, envelope, result, store }: Executed): ReadonlyMap<string, DeletionReason> {
    const { command } = envelope;
    this.noteKeys(command, store);
    const changed = [...this.keys].filter((key) => takeChange(model, store, key));
    const revision = model.revision + (changed.length > 0 && !isWrite(command) ? 1 : 0);
    holds(store.revision() === revision, 'I29', () => `revision ${store.revision()} follows ${model.revision}`);
    model.revision = revision;
    if (['leased', 'locked'].includes(result.kind) || (result.kind === 'lockHeld' && result.isWaiting)) {
      model.rememberLease(envelope, entry.timeMs, result);
    }
    for (const key of changed.filter((each) => !model.keys.has(each))) {
      this.keys.delete(key);
    }
    return new Map(changed.map((key) => [key, reasonOf(command)]));
  }

  private noteKeys(command: CommandEnvelope['command'], store: KeyValueStore): void {
    const written = command.kind === 'put' && command.lifetime !== undefined ? command.entries : [];
    const holders = this.names.flatMap((name) => store.read().locks.holder(name) ?? []);
    for (const { key } of [...written, ...holders]) {
      this.keys.add(key);
    }
  }
}

/** @returns Whether the key came or went by itself. */
function takeChange(model: Model, store: KeyValueStore, key: string): boolean {
  const stored = kept(store.read().keyspace.get(key));
  if (stored?.createRevision === model.keys.get(key)?.createRevision) {
    return false;
  }
  if (stored === undefined) {
    model.keys.delete(key);
  } else {
    model.keys.set(key, stored);
  }
  return true;
}

/** Whether the model has counted the revision of the command. */
function isWrite({ kind }: CommandEnvelope['command']): boolean {
  return kind !== 'lease' && kind !== 'lock';
}

/** Whoever asks for a lock, or says that somebody waits, ends a holder whose time is over. */
function reasonOf(command: CommandEnvelope['command']): DeletionReason {
  if (command.kind === 'lock') {
    return command.step === 'acquire' || command.step === 'renew' ? 'expired' : 'deleted';
  }
  if (command.kind === 'lease') {
    return command.step === 'revoke' ? 'revoked' : 'expired';
  }
  return 'deleted';
}
