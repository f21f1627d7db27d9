import type { Deleted, Incremented, Written } from '../../../src/shared/protocol/answers.js';
import { callNames, callOptionsOf, checkOptions, requireDeletable, requireText } from './check-options.js';
import { hasCode, RaftdbError } from './errors.js';
import type { JsonFormat } from './json-format.js';
import { pathOf, queryOf, survivesInPath } from './keys.js';
import type { Query } from './keys.js';
import { Namespace } from './namespace.js';
import { deleteOperation, incrementOperation, lifetimeOf, putOperation } from './operations.js';
import type { Call, CallOptions } from './requests/call.js';
import type { Requester } from './requests/requester.js';
import { targetsOf } from './transactions.js';
import type { Operation, Transaction, TransactionAnswer } from './transactions.js';
import { decodeUtf8, isBytes } from './values/bytes.js';
import { jsonOf } from './values/checked-json.js';
import { mentionsIncrement, withPlainSums } from './values/sums.js';
import { transactionJson } from './values/transaction-json.js';

/** When a written key expires. Without either option, it is permanent. */
export interface Lifetime {
  /** The time to live, counted from this write, such as `30s`, `5m`, `12h` or `7d`. */
  readonly ttl?: string | undefined;
  /** The ID of a lease. The key is deleted when that lease ends. */
  readonly lease?: string | undefined;
}

/** The condition of a write to one key. If it does not hold, the write fails with `CONDITION_FAILED`. */
export interface Condition {
  /**
   * Writes only if the key still has this revision: the `revision` of a write, or the `modRevision` of an item. Pass 0
   * for a key that must be missing, or `*` for one that must exist.
   */
  readonly ifRevision?: number | '*' | undefined;
  /** Writes only if the key does not exist. */
  readonly ifMissing?: boolean | undefined;
}

export interface PutOptions extends CallOptions, Lifetime, Condition {
  /** An existing key keeps its expiry or lease. `ttl` or `lease` then applies only if the key is created. */
  readonly keepTtl?: boolean | undefined;
}

export interface IncrementOptions extends CallOptions {
  /** What to add; it can be negative. Default: 1. */
  readonly by?: number | undefined;
  /** Refuses a sum below this. */
  readonly min?: number | undefined;
  /** Refuses a sum above this. */
  readonly max?: number | undefined;
  /** The time to live if this call creates the key, such as `1m`. Later increments do not prolong it. */
  readonly ttl?: string | undefined;
  /** The ID of a lease, to which the key is attached if this call creates it. */
  readonly lease?: string | undefined;
}

export interface DeleteOptions extends CallOptions, Condition {}

export interface PrefixOptions {
  /** Accepts a prefix that does not end with a separator, such as `tenants/1`, which also covers `tenants/10/`. */
  readonly literal?: boolean | undefined;
}

/** The lock under which all writes of a writer count. */
export interface Fence {
  readonly lock: string;
  readonly fence: number;
}

interface TransactionOptions extends CallOptions {
  /** See `HeldLock.fenceHeaders`. @internal */
  readonly fenceHeaders?: Call['headers'];
}

/** The body of a `PUT`. */
interface Content {
  readonly body: string | Uint8Array;
  /** The body is the contents of a file instead of JSON. */
  readonly raw?: true;
  readonly type?: string;
}

/** The limit of the nodes. */
const transactionOperationsMax = 128;

const lifetimeNames = ['ttl', 'lease'] as const;
const conditionNames = ['ifMissing', 'ifRevision'] as const;
const incrementNames = ['by', 'min', 'max', ...lifetimeNames, ...callNames] as const;
const putNames = [...lifetimeNames, 'keepTtl', ...conditionNames, ...callNames] as const;

/** Writes keys. Each write takes effect once, however often it has to be sent. */
export class Writer {
  /** @param under - Null: the writes need no lock. */
  constructor(
    protected readonly requester: Requester,
    private readonly under: Fence | null = null,
    protected readonly keyNames = Namespace.root,
  ) {}

  /**
   * Writes one key. A `Uint8Array` or `Buffer` is stored as bytes.
   *
   * Any other value is converted as by `JSON.stringify`, or by your own `json` option. `toJSON` methods are called, an
   * instance of a class is stored as its enumerable fields, a `bigint` as a number, and `-0` as `0`. Fields that are
   * `undefined`, symbol keys and named properties of arrays are omitted.
   *
   * @throws TypeError if the value contains something that JSON cannot represent, and the message says where. That
   *   applies to bytes inside an object or array, a `Map`, `Set`, `RegExp`, `Error`, `Promise`, function, symbol,
   *   `NaN`, `Infinity`, an invalid `Date`, and `undefined` in an array. The other writes check their values in the
   *   same way.
   * @throws RaftdbError `CONDITION_FAILED` if `ifRevision` or `ifMissing` does not hold.
   */
  async put(key: string, value: unknown, options: PutOptions = {}): Promise<Written> {
    checkOptions('put', options, putNames);
    // The copy keeps the caller from changing what a retry sends.
    const content: Content = isBytes(value)
      ? { body: new Uint8Array(value), raw: true, type: 'application/octet-stream' }
      : { body: this.jsonOf(value) };
    const full = this.keyNames.full(key);
    if (!survivesInPath(full)) {
      const { revision } = await this.byTransaction(options, { op: 'put', key, value, ...lifetimeOf(options) });
      return { revision };
    }
    const operation = putOperation({ key: full, options, under: this.under }, content.body, this.requester.format);
    return this.putAtPath(full, content, options, operation);
  }

  /**
   * Writes the contents of a file, which `getRaw` returns unchanged. Valid UTF-8 is stored as a string, unless its JSON escapes would
   * exceed the size limit. Anything else is stored as bytes.
   */
  async putRaw(key: string, contents: Uint8Array, options: PutOptions = {}): Promise<Written> {
    checkOptions('putRaw', options, putNames);
    if (!isBytes(contents)) {
      throw new TypeError('putRaw takes a Uint8Array or a Buffer. To store a string, use put.');
    }
    const bytes = new Uint8Array(contents);
    const full = this.keyNames.full(key);
    if (survivesInPath(full)) {
      return this.putAtPath(full, { body: bytes, raw: true }, options);
    }
    const text = decodeUtf8(bytes);
    return this.put(key, text ?? bytes, options).catch((error: unknown) => {
      if (text === null || !hasCode(error, 'VALUE_TOO_LARGE', 'BODY_TOO_LARGE')) {
        throw error;
      }
      return this.put(key, bytes, options);
    });
  }

  /**
   * Writes several keys atomically. It takes an object, or pairs of key and value such as a `Map`, and the options
   * `ttl` and `lease` of {@link put}.
   *
   * @throws RangeError for more than 128 keys if any value is a `Uint8Array`.
   */
  async putMany(
    values: Readonly<Record<string, unknown>> | Iterable<readonly [key: string, value: unknown]>,
    options: CallOptions & Lifetime = {},
  ): Promise<Written> {
    checkOptions('putMany', options, [...lifetimeNames, ...callNames]);
    const { ttl, lease } = options;
    const entries =
      Symbol.iterator in values ? [...(values as Iterable<readonly [string, unknown]>)] : Object.entries(values);
    // Not by an object: it would order some keys anew and lose __proto__.
    const members = entries.map(([key, value]) => {
      requireText('A key', key);
      const name = JSON.stringify(this.keyNames.full(key));
      return isBytes(value) ? null : `${name}:${this.jsonOf(value, `values[${JSON.stringify(key)}]`)}`;
    });
    if (!members.includes(null)) {
      const body = `{${members.join(',')}}`;
      const targets = { keys: entries.map(([key]) => this.keyNames.full(key)) };
      return this.write<Written>(options, {
        method: 'POST',
        path: `/key${this.queryOf({ ttl, lease })}`,
        body,
        targets,
      });
    }
    // `POST /key` takes only JSON.
    if (entries.length > transactionOperationsMax) {
      throw new RangeError(
        `putMany takes at most ${transactionOperationsMax} keys if a value is bytes, not ${entries.length}. Split them into several calls.`,
      );
    }
    const then = entries.map(([key, value]): Operation => ({ op: 'put', key, value, ttl, lease }));
    const { revision } = await this.txn({ then }, callOptionsOf(options));
    return { revision };
  }

  /**
   * Adds to the integer of a key, and returns the sum as `value`, with `remainingMs` if the key has a TTL. A missing key
   * counts as 0. See `docs/reference/api.md#increments`.
   *
   * @throws RaftdbError `OUT_OF_RANGE` if the sum would break a bound, with `value` and `remainingMs` in `details`.
   *   `NOT_AN_INTEGER` if the key holds anything else.
   */
  async increment(key: string, options: IncrementOptions = {}): Promise<Incremented> {
    checkOptions('increment', options, incrementNames);
    const { by, min, max, ttl, lease } = options;
    const members = { by, min, max, ttl, lease };
    const full = this.keyNames.full(key);
    if (!survivesInPath(full)) {
      const { results } = await this.txn({ then: [{ op: 'increment', key, ...members }] }, callOptionsOf(options));
      // The nodes remember so short a result.
      return results?.[0] as Incremented;
    }
    const path = pathOf(full, 'increment') + this.queryOf(members);
    const operation = incrementOperation(full, { ...members, ...this.under });
    const call = { method: 'POST', path, operation, targets: { keys: [full] } } as const;
    // A sum is no stored value, so the program's format does not apply to it.
    return this.write<Incremented>(options, call, JSON);
  }

  /**
   * Deletes one key. The result has `deleted: 0` if the key was missing.
   *
   * @throws RaftdbError `CONDITION_FAILED` if `ifRevision` or `ifMissing` does not hold.
   */
  async delete(key: string, options: DeleteOptions = {}): Promise<Deleted> {
    checkOptions('delete', options, [...conditionNames, ...callNames]);
    const full = this.keyNames.full(key);
    if (!survivesInPath(full)) {
      const { revision, results } = await this.byTransaction(options, { op: 'delete', key });
      return { revision, deleted: (results?.[0] as { deleted?: number } | undefined)?.deleted ?? 0 };
    }
    const headers = conditionHeaders(options);
    const operation = deleteOperation({ key: full, options, under: this.under });
    return this.write<Deleted>(options, {
      method: 'DELETE',
      path: pathOf(full) + this.queryOf({}),
      headers,
      operation,
      targets: { keys: [full] },
    });
  }

  /**
   * Deletes all keys that begin with a prefix, atomically.
   *
   * @throws TypeError if the prefix ends in a letter or digit, unless you pass `literal: true`.
   */
  async deletePrefix(prefix: string, options: CallOptions & PrefixOptions = {}): Promise<Deleted> {
    requireText('A prefix', prefix);
    checkOptions('deletePrefix', options, ['literal', ...callNames]);
    requireDeletable(prefix, options);
    const full = this.keyNames.full(prefix);
    return this.write<Deleted>(options, {
      method: 'DELETE',
      path: `/key${this.queryOf({ prefix: full })}`,
      targets: { keys: [], prefixes: [full] },
    });
  }

  /** Reads and writes several keys atomically, under conditions. See `docs/reference/transactions.md`. */
  async txn(transaction: Transaction, options: TransactionOptions = {}): Promise<TransactionAnswer> {
    checkOptions('txn', options, callNames);
    const full = this.keyNames.fullTransaction(transaction);
    const { format } = this.requester;
    const body = transactionJson(full, format);
    const path = `/txn${this.queryOf({})}`;
    const call = { method: 'POST', path, body, headers: options.fenceHeaders, targets: targetsOf(full) } as const;
    const responseFormat = mentionsIncrement(body) ? withPlainSums(format) : undefined;
    return this.keyNames.relativeResults(await this.write<TransactionAnswer>(options, call, responseFormat));
  }

  /** Every write passes through here. @param format - For the response. Default: that of the client. */
  protected sendWrite<Body>(call: Call, format?: JsonFormat): Promise<Body> {
    return this.requester.withValues<Body>(call, format);
  }

  private putAtPath(
    key: string,
    { body, raw, type }: Content,
    options: PutOptions,
    operation?: Call['operation'],
  ): Promise<Written> {
    const conditions = conditionHeaders(options);
    const { ttl, lease, keepTtl } = lifetimeOf(options);
    return this.write<Written>(options, {
      method: 'PUT',
      path: pathOf(key) + this.queryOf({ raw, ttl, lease, keepTtl }),
      body,
      operation,
      targets: { keys: [key] },
      headers: type === undefined ? conditions : { ...conditions, 'content-type': type },
    });
  }

  /**
   * Writes a key that a proxy would change in a path.
   *
   * @throws RaftdbError `CONDITION_FAILED`.
   */
  private async byTransaction(
    options: CallOptions & Condition,
    write: Extract<Operation, { readonly key: string }>,
  ): Promise<TransactionAnswer> {
    const transaction = { if: conditionsOf(write.key, options), then: [write] };
    const answer = await this.txn(transaction, callOptionsOf(options));
    if (!answer.succeeded) {
      const message = 'The condition failed and nothing was changed. Read the key again before you retry.';
      throw new RaftdbError(message, { code: 'CONDITION_FAILED', status: 412 });
    }
    return answer;
  }

  protected write<Body>(
    { signal, timeoutMs }: CallOptions,
    { method, path, body, headers, operation, targets }: Omit<Call, 'kind'>,
    format?: JsonFormat,
  ): Promise<Body> {
    const { startingWatches } = this.requester;
    const after = startingWatches.size === 0 ? undefined : Promise.all(startingWatches);
    const idempotencyKey = this.requester.newIdempotencyKey();
    const call: Call = {
      kind: 'write',
      method,
      path,
      body,
      headers,
      signal,
      timeoutMs,
      idempotencyKey,
      after,
      operation,
      targets,
    };
    return this.sendWrite<Body>(call, format);
  }

  private jsonOf(value: unknown, place?: string): string {
    return jsonOf(value, this.requester.format, place);
  }

  private queryOf(parameters: Query): string {
    return queryOf(
      this.under === null ? parameters : { ...parameters, lock: this.under.lock, fence: this.under.fence },
    );
  }
}

function conditionHeaders({ ifRevision, ifMissing }: Condition): Readonly<Record<string, string>> {
  const headers: Record<string, string> = {};
  if (ifRevision !== undefined && ifRevision !== 0) {
    headers['if-match'] = ifRevision === '*' ? '*' : `"${ifRevision}"`;
  }
  if (ifMissing === true || ifRevision === 0) {
    headers['if-none-match'] = '*';
  }
  return headers;
}

function conditionsOf(key: string, { ifRevision, ifMissing }: Condition): Transaction['if'] {
  return [
    ...(ifRevision === undefined
      ? []
      : [ifRevision === '*' ? { key, exists: true } : { key, modRevision: ifRevision }]),
    ...(ifMissing === true ? [{ key, exists: false }] : []),
  ];
}
