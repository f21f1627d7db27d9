import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import { assert } from '../../../src/shared/lib/assert.js';
import { historyLevel } from '../../../src/state-machine/index.js';
import type {
  CommandEnvelope,
  CommandResult,
  Condition,
  IdempotencyLimits,
  Operation,
  Transaction,
  TransactionCondition,
} from '../../../src/state-machine/index.js';
import type { Kept } from '../kept.js';

/** What the store should do, in the plainest way: a Map of keys, a Map of results, no sharing and no cleverness. */
export class Model {
  level = 0;
  revision = 0;
  readonly keys = new Map<string, Kept>();
  /** The keys as they were at each revision since there is a history. */
  readonly past = new Map<number, ReadonlyMap<string, Kept>>();
  readonly remembered = new Map<string, { fingerprint: string; untilMs: number; result: CommandResult }>();

  /** For each erased key, the revision below which it is unknown, and that of the store at the erase. */
  readonly erased = new Map<string, { oldest: number; erasedAt: number }>();

  /** The quota that each member has announced. */
  readonly quotas = new Map<string, number>();

  constructor(private readonly limits: IdempotencyLimits) {}

  apply(envelope: CommandEnvelope, timeMs: number): CommandResult {
    const before = this.revision;
    const result = this.applyOnce(envelope, timeMs);
    if (this.level >= historyLevel && (this.revision > before || this.past.size === 0)) {
      this.past.set(this.revision, new Map(this.keys));
    }
    return result;
  }

  private applyOnce({ idempotency, command }: CommandEnvelope, timeMs: number): CommandResult {
    if (idempotency === null) {
      return this.executeWithinQuota(command);
    }
    for (const [key, entry] of this.remembered) {
      if (timeMs >= entry.untilMs) {
        this.remembered.delete(key);
      }
    }
    const known = this.remembered.get(idempotency.key);
    if (known !== undefined) {
      return known.fingerprint === idempotency.fingerprint ? known.result : { kind: 'idempotencyKeyReused' };
    }
    if (this.remembered.size >= this.limits.entriesMax) {
      return { kind: 'idempotencyTableFull' };
    }
    const result = this.executeWithinQuota(command);
    const untilMs = timeMs + idempotency.retentionMs;
    const { fingerprint } = idempotency;
    if (result.kind !== 'transactionTooLarge' && result.kind !== 'quotaExceeded') {
      this.remembered.set(idempotency.key, { fingerprint, untilMs, result: rememberedOf(result) });
    }
    return result;
  }

  /**
   * An erase of level 10.
   *
   * @param historyBegin - The oldest revision of the store's history, whose size the model does not know.
   * @returns Whether the key was known.
   */
  erase(key: string, historyBegin: number): boolean {
    this.forgetResultsWith(key);
    const lastSeen = [...this.past].findLast(([, keys]) => keys.has(key))?.[0];
    const oldest = this.keys.get(key)?.modRevision ?? (lastSeen === undefined ? 0 : lastSeen + 1);
    const isKnown =
      this.keys.has(key) || oldest > historyBegin || (this.erased.get(key)?.erasedAt ?? -1) >= historyBegin;
    if (isKnown) {
      this.erased.set(key, { oldest, erasedAt: this.revision });
    }
    return isKnown;
  }

  /** The oldest revision at which erases leave all these keys readable. */
  oldestOf(covers: (key: string) => boolean): number {
    return Math.max(0, ...[...this.erased].filter(([key]) => covers(key)).map(([, { oldest }]) => oldest));
  }

  /** Remembers the lease that a command got which the model does not know. */
  rememberLease({ idempotency }: CommandEnvelope, timeMs: number, result: CommandResult): void {
    if (idempotency !== null && !this.remembered.has(idempotency.key)) {
      const { key, fingerprint, retentionMs } = idempotency;
      this.remembered.set(key, { fingerprint, untilMs: timeMs + retentionMs, result });
    }
  }

  /** All keys that begin with `prefix`, in byte order. */
  sorted(prefix: string, keys: ReadonlyMap<string, Kept> = this.keys): (Kept & { key: string })[] {
    const items = [...keys].map(([key, stored]) => ({ key, ...stored }));
    return items
      .filter(({ key }) => key.startsWith(prefix))
      .sort((left, right) => Buffer.compare(Buffer.from(left.key), Buffer.from(right.key)));
  }

  /** As docs/operations/sizing.md counts keys. */
  get usedBytes(): number {
    return [...this.keys].reduce(
      (sum, [key, { value }]) => sum + 3 * Buffer.byteLength(key) + Buffer.byteLength(value) + 200,
      0,
    );
  }

  private forgetResultsWith(key: string): void {
    for (const entry of this.remembered.values()) {
      const { result } = entry;
      if (
        result.kind === 'transaction' &&
        result.results !== null &&
        decodeText(result.results).includes(`{"key":${JSON.stringify(key)}`)
      ) {
        entry.result = { ...result, results: null };
      }
    }
  }

  /** Executes the command, and undoes it if the store has grown and is above the quota. */
  private executeWithinQuota(command: CommandEnvelope['command']): CommandResult {
    assert(isModelled(command), 'the model knows no batches, restores, leases, locks and tokens');
    if (command.kind === 'quota') {
      if (command.step === 'announce') {
        this.quotas.set(command.capacity.id, command.capacity.storeBytes);
      } else if (command.step === 'forget') {
        this.quotas.delete(command.id);
      }
      return { kind: 'noted' };
    }
    if (this.quotas.size === 0) {
      return this.execute(command);
    }
    const { usedBytes, revision } = this;
    const keys = new Map(this.keys);
    const limitBytes = Math.min(...this.quotas.values());
    const result = this.execute(command);
    if (this.usedBytes <= Math.max(usedBytes, limitBytes)) {
      return result;
    }
    this.revision = revision;
    this.keys.clear();
    keys.forEach((stored, key) => this.keys.set(key, stored));
    return { kind: 'quotaExceeded', usedBytes, limitBytes };
  }

  private execute(command: Exclude<Modelled, { kind: 'quota' }>): CommandResult {
    if (command.kind === 'level') {
      this.level = Math.max(this.level, command.level);
      this.revision += command.revisionBump;
      return { kind: 'levelRaised', level: this.level, revision: this.revision };
    }
    if (command.kind === 'history') {
      return { kind: 'noted' };
    }
    if (command.kind === 'transaction') {
      return this.transact(command);
    }
    if (command.kind === 'deletePrefix') {
      return this.delete([...this.keys.keys()].filter((key) => key.startsWith(command.prefix)));
    }
    const keys = command.kind === 'put' ? [...command.entries].map(({ key }) => key) : [command.key];
    for (const key of keys) {
      const modRevision = this.keys.get(key)?.modRevision ?? null;
      if (!allows(command.condition, modRevision)) {
        return { kind: 'conditionFailed', revision: this.revision, modRevision };
      }
    }
    if (command.kind === 'delete') {
      return this.delete(keys.filter((key) => this.keys.has(key)));
    }
    this.revision += 1;
    for (const { key, value } of command.entries) {
      this.put(key, decodeText(value), this.revision);
    }
    return { kind: 'written', revision: this.revision };
  }

  private transact(transaction: Transaction): CommandResult {
    const plan = this.decide(transaction);
    const before = new Map(this.keys);
    const results = this.run(plan.operations);
    const hasChanged = before.size !== this.keys.size || [...before].some(([key, kept]) => this.keys.get(key) !== kept);
    this.revision += hasChanged ? 1 : 0;
    return { kind: 'transaction', revision: this.revision, succeeded: plan.succeeded, results: encodeText(results) };
  }

  private decide(transaction: Transaction): Plan {
    const succeeded = transaction.if.every((condition) => this.holds(condition));
    const operations = transaction[succeeded ? 'then' : 'else'].map((operation) =>
      operation.op === 'txn' ? this.decide(operation) : operation,
    );
    return { succeeded, operations };
  }

  private holds(condition: TransactionCondition): boolean {
    const stored = this.keys.get(condition.key);
    if (condition.field === 'value') {
      const isSame = stored?.value === decodeText(condition.value);
      return stored !== undefined && isSame === (condition.is === '=');
    }
    // The model knows neither leases nor locks: no key has one, and none is held.
    const number = condition.field === 'lease' || condition.field === 'fence' ? 0 : (stored?.[condition.field] ?? 0);
    const order = Math.sign(number - condition.number);
    return { '=': order === 0, '!=': order !== 0, '<': order < 0, '>': order > 0 }[condition.is];
  }

  /** The results as JSON. */
  private run(operations: Plan['operations']): string {
    return `[${operations.map((operation) => `{${this.runOne(operation)}}`).join(',')}]`;
  }

  private runOne(operation: Plan['operations'][number]): string {
    if ('operations' in operation) {
      return `"succeeded":${operation.succeeded},"results":${this.run(operation.operations)}`;
    }
    switch (operation.op) {
      case 'put':
        this.put(operation.key, decodeText(operation.value), this.revision + 1);
        return `"revision":${this.revision + 1}`;
      case 'increment':
        throw new Error('the model has no increments');
      case 'delete':
        return `"deleted":${this.keys.delete(operation.key) ? 1 : 0}`;
      case 'deletePrefix':
        return `"deleted":${this.sorted(operation.prefix).filter(({ key }) => this.keys.delete(key)).length}`;
      case 'get': {
        const stored = this.keys.get(operation.key);
        return `"item":${stored === undefined ? 'null' : shown({ key: operation.key, ...stored }, false)}`;
      }
      case 'list': {
        const { after, limit, keysOnly } = operation;
        const all = this.sorted(operation.prefix).filter(({ key }) => after === null || isAfter(key, after));
        const items = all.slice(0, limit).map((item) => shown(item, keysOnly));
        const next = all.length > limit ? (all[limit - 1]?.key ?? null) : null;
        return `"items":[${items.join(',')}],"next":${JSON.stringify(next)}`;
      }
    }
  }

  private put(key: string, value: string, revision: number): void {
    const { createRevision, version } = this.keys.get(key) ?? { createRevision: revision, version: 0 };
    this.keys.set(key, { value, createRevision, modRevision: revision, version: version + 1 });
  }

  private delete(keys: readonly string[]): CommandResult {
    this.revision += keys.length > 0 ? 1 : 0;
    for (const key of keys) {
      this.keys.delete(key);
    }
    return { kind: 'deleted', revision: this.revision, deleted: keys.length };
  }
}

type Modelled = Exclude<
  CommandEnvelope['command'],
  { kind: 'increment' | 'erase' | 'batch' | 'restore' | 'lease' | 'lock' | 'rights' | 'schema' | 'limit' }
>;

function isModelled(command: CommandEnvelope['command']): command is Modelled {
  return !['increment', 'erase', 'batch', 'restore', 'lease', 'lock', 'rights', 'schema', 'limit'].includes(
    command.kind,
  );
}

/** A transaction whose conditions were decided. */
interface Plan {
  readonly succeeded: boolean;
  readonly operations: readonly (Exclude<Operation, { op: 'txn' }> | Plan)[];
}

function shown({ key, value, ...revisions }: Kept & { key: string }, keysOnly: boolean): string {
  const { createRevision, modRevision, version } = revisions;
  const numbers = `"createRevision":${createRevision},"modRevision":${modRevision},"version":${version}`;
  return `{"key":${JSON.stringify(key)},${keysOnly ? '' : `"value":${value},`}${numbers}}`;
}

function isAfter(key: string, other: string): boolean {
  return Buffer.compare(Buffer.from(key), Buffer.from(other)) > 0;
}

function rememberedOf(result: CommandResult): CommandResult {
  return result.kind === 'transaction' && (result.results?.length ?? 0) > 1024 ? { ...result, results: null } : result;
}

function allows(condition: Condition | null, modRevision: number | null): boolean {
  if (condition === null) {
    return true;
  }
  if (condition.kind === 'ifNoneMatch') {
    return modRevision === null;
  }
  return modRevision !== null && (condition.modRevision === null || condition.modRevision === modRevision);
}
