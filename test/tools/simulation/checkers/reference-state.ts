import { isDeepStrictEqual } from 'node:util';
import { decodeText } from '../../../../src/shared/lib/bytes.js';
import { at } from '../../../../src/shared/lib/assert.js';
import type { Entry, LogIndex } from '../../../../src/raft/index.js';
import { decodeCommand, KeyValueStore } from '../../../../src/state-machine/index.js';
import type {
  CommandEnvelope,
  CommandResult,
  DeletionReason,
  IdempotencyLimits,
} from '../../../../src/state-machine/index.js';
import { Model } from '../../../support/state-machine/model.js';
import type { Coverage } from '../coverage.js';
import type { Executed } from './lease-times.js';
import type { LeaseWatch } from './lease-watch.js';
import { holds } from './violation.js';
import { kept } from '../../../support/kept.js';
import type { Kept } from '../../../support/kept.js';
import { TrueChanges } from '../../../support/watch/true-changes.js';

/** One execution of a command. */
export interface Effect {
  readonly index: LogIndex;
  readonly timeMs: number;
  readonly result: CommandResult;
}

interface KeyStep {
  readonly index: LogIndex;
  /** Undefined: deleted. */
  readonly stored: Kept | undefined;
}

/**
 * The state after each committed entry, folded twice: by the real store and by a plain model of it.
 *
 * Whatever a node shows is compared with it (I16, I18, I20, I29, I32).
 */
export class ReferenceState {
  /** By the model alone. */
  readonly changes = new TrueChanges();
  private readonly store: KeyValueStore;
  private readonly model: Model;
  /** After the entry at each index; [0] is the empty state. */
  private readonly checksums: string[];
  /** After the entry at each index, as {@link LeaseWatch} puts them into words. */
  private readonly holders: string[];
  private readonly steps = new Map<string, KeyStep[]>();
  private raisedAt: LogIndex | null = null;

  constructor(
    private readonly limits: IdempotencyLimits,
    private readonly parts: {
      readonly coverage: Coverage;
      /** Takes each execution of a command, in order. */
      readonly onEffect: (operationId: string, effect: Effect) => void;
      /** Null: nobody uses leases and locks. */
      readonly leases: LeaseWatch | null;
    },
  ) {
    this.store = new KeyValueStore(limits);
    this.model = new Model(limits);
    this.checksums = [this.store.checksum()];
    this.holders = [parts.leases?.holdersOf(this.store) ?? ''];
  }

  get revision(): number {
    return this.model.revision;
  }

  get keys(): string[] {
    return [...this.steps.keys()];
  }

  /** Index of the command that raised the level; null where it is 0. */
  get levelIndex(): LogIndex | null {
    return this.raisedAt;
  }

  checksumAt(index: LogIndex): string {
    return at(this.checksums, index);
  }

  /** The value of `key` after the entry at `index`. */
  valueAt(key: string, index: LogIndex): Kept | undefined {
    return this.steps.get(key)?.findLast((step) => step.index <= index)?.stored;
  }

  /** I37: the holders of all locks are the same at each node, after the entry at `index`. */
  checkHolders(store: KeyValueStore, index: LogIndex): void {
    const { leases } = this.parts;
    if (leases !== null) {
      const [expected, actual] = [at(this.holders, index), leases.holdersOf(store)];
      holds(actual === expected, 'I37', () => `the locks at ${index} are held by ${actual}, not ${expected}`);
    }
  }

  /** @param leadersMs - How long leaders have led up to the entry, see `LeaderTime`. */
  apply(entry: Entry, leadersMs: number): void {
    if (entry.kind === 'command') {
      this.execute(entry, decodeCommand(entry.data), leadersMs);
    }
    this.checksums.push(this.store.checksum());
    this.holders.push(this.parts.leases?.holdersOf(this.store) ?? '');
  }

  private execute(entry: Entry, envelope: CommandEnvelope, leadersMs: number): void {
    const key = envelope.idempotency?.key;
    const before = {
      known: key === undefined ? undefined : this.model.remembered.get(key),
      size: this.model.remembered.size,
    };
    if (envelope.command.kind === 'erase') {
      // Its key is never written.
      this.store.apply(entry);
      return;
    }
    const affected = this.affectedKeys(envelope);
    const result = this.judge(entry, envelope, leadersMs);
    const { kind } = envelope.command;
    if (kind === 'level' || kind === 'history') {
      // No client asked for it.
      this.noteLevel(entry.index);
      return;
    }
    this.noteChanges(affected, { entry, envelope, result, store: this.store });
    if (kind !== 'lease' && kind !== 'lock' && result.kind !== 'expiryRejected') {
      this.noteEffect(envelope, { index: entry.index, timeMs: entry.timeMs, result }, before);
    }
    holds(this.store.peek().idempotency.entryCount <= this.limits.entriesMax, 'I24', () => 'too much is remembered');
  }

  /** Executes a command, and compares its result with that of the model where the model knows it. */
  private judge(entry: Entry, envelope: CommandEnvelope, leadersMs: number): CommandResult {
    const result = this.store.apply(entry);
    const isModelled = this.parts.leases?.note({ entry, envelope, result, store: this.store }, leadersMs) ?? true;
    if (result.kind === 'expiryRejected') {
      this.checkRejection(entry, envelope);
      return result;
    }
    const expected = isModelled ? this.model.apply(envelope, entry.timeMs) : result;
    const words = (): string => `${JSON.stringify(envelope)} gave ${JSON.stringify(result)}`;
    holds(isDeepStrictEqual(result, expected), 'I29', () => `${words()}, not ${JSON.stringify(expected)}`);
    return result;
  }

  /** I40. The model knows no expiries: it executes whatever the store admits, and `ClientHistory` judges that effect. */
  private checkRejection({ index, timeMs }: Entry, { idempotency, expiresMs = Infinity }: CommandEnvelope): void {
    const known = idempotency === null ? undefined : this.model.remembered.get(idempotency.key);
    holds(timeMs >= expiresMs, 'I40', () => `the write at ${index} is rejected before its expiry`);
    holds(timeMs >= (known?.untilMs ?? 0), 'I40', () => `the write at ${index} is rejected despite its record`);
    this.parts.coverage.add('expiryRejected');
  }

  private noteChanges(affected: readonly string[], executed: Executed): void {
    const leased = this.parts.leases?.takeChanges(this.model, executed) ?? new Map<string, DeletionReason>();
    const names = [...affected, ...leased.keys()];
    this.record(names, executed.entry.index);
    this.changes.note(this.model.revision, this.model.keys, names, (name) => leased.get(name) ?? 'deleted');
  }

  /** @param before - What was remembered before the command. */
  private noteEffect(
    envelope: CommandEnvelope,
    effect: Effect,
    before: { readonly known: unknown; readonly size: number },
  ): void {
    const { remembered } = this.model;
    const key = envelope.idempotency?.key;
    const after = key === undefined ? undefined : remembered.get(key);
    if (key === undefined || (after !== undefined && after !== before.known)) {
      this.parts.onEffect(operationIdOf(envelope), effect);
    } else if (before.known !== undefined) {
      this.parts.coverage.add('idempotentRepeat');
    }
    if (remembered.size < before.size) {
      this.parts.coverage.add('idempotencyExpired');
    }
  }

  private noteLevel(index: LogIndex): void {
    if (this.raisedAt === null) {
      this.raisedAt = index;
      this.parts.coverage.add('levelRaised');
    }
  }

  private affectedKeys({ command }: CommandEnvelope): string[] {
    switch (command.kind) {
      case 'put':
        return [...command.entries].map((entry) => entry.key);
      case 'increment':
      case 'delete':
        return [command.key];
      case 'deletePrefix':
        return this.keysWith(command.prefix);
      case 'transaction':
        return command.then.flatMap((operation) =>
          operation.op === 'deletePrefix' ? this.keysWith(operation.prefix) : 'key' in operation ? [operation.key] : [],
        );
      case 'batch':
        return command.writes.flatMap((write) => this.affectedKeys({ ...write, idempotency: null }));
      case 'erase':
      case 'restore':
      case 'level':
      case 'history':
      case 'lease':
      case 'lock':
      case 'quota':
      case 'schema':
      case 'limit':
      case 'rights':
        return [];
    }
  }

  private keysWith(prefix: string): string[] {
    return [...this.model.keys.keys()].filter((key) => key.startsWith(prefix));
  }

  private record(keys: readonly string[], index: LogIndex): void {
    for (const key of keys) {
      const steps = this.steps.get(key) ?? [];
      const stored = this.model.keys.get(key);
      holds(
        isDeepStrictEqual(stored, kept(this.store.read().keyspace.get(key))),
        'I29',
        () => `${key} is not what the model says`,
      );
      if (steps.at(-1)?.stored !== stored) {
        steps.push({ index, stored });
      }
      this.steps.set(key, steps);
    }
  }
}

/** Commands name their operation: by their idempotency key or else by their value. */
export function operationIdOf({ idempotency, command }: CommandEnvelope): string {
  if (idempotency !== null) {
    return idempotency.key;
  }
  const entries = command.kind === 'transaction' ? command.then : command.kind === 'put' ? command.entries : [];
  const [first] = entries;
  return first !== undefined && 'value' in first ? nameInValue(decodeText(first.value)) : '';
}

/** A value is a JSON text that begins with the name of its operation: `"c1-7 xxxx"`. */
export function nameInValue(value: string): string {
  return (JSON.parse(value) as string).split(' ')[0] ?? '';
}
