import type { BatchResult } from '../../../../src/shared/protocol/batches.js';
import type { RaftdbError } from '../errors.js';
import type { Signal } from '../lifetime/signals.js';
import type { HttpAnswer } from '../transport/transport.js';
import { utf8Length } from '../values/bytes.js';
import { rulesOf } from './kinds.js';
import type { Kind } from './kinds.js';

/** The limits of one call. */
export interface CallOptions {
  /** Aborts the call or iterator, which rejects with the signal's reason. A write may still take effect. */
  readonly signal?: AbortSignal | undefined;
  /** The time limit, with all retries and the wait for a connection. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
}

export type Method = 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';

/** What a feature asks of the store. The requester turns it into attempts. */
export interface Call extends Omit<CallOptions, 'signal'>, Placement, Hooks {
  readonly kind: Kind;
  readonly method: Method;
  /** Path and query. */
  readonly path: string;
  /** An `upload` has a function, which gives the bytes of each attempt. */
  readonly body?: string | Uint8Array | (() => AsyncIterable<Uint8Array>) | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly signal?: Signal | undefined;
  /** Identifies a write: repeated attempts take effect once. */
  readonly idempotencyKey?: string | undefined;
  /** The key outlives `timeoutMs`, so the node decides how long it is remembered. */
  readonly usesNodeRetention?: boolean;
  /** The node may wait this much longer before it responds, in milliseconds. */
  readonly waitMs?: number;
}

/** How a call is ordered and batched. */
interface Placement {
  /** Orders the call behind this client's earlier writes to the same keys. */
  readonly targets?: WriteTargets | undefined;
  /** The call is sent when this has settled, or after half of its timeout. */
  readonly after?: Promise<unknown> | undefined;
  /** Lets the call travel in a batch instead. */
  readonly operation?: Operation | undefined;
  /** It was held back for earlier writes, and others may be released with it. */
  readonly hasWaited?: boolean;
  /** When `timeoutMs` began, by `Runtime.nowMs()`. Default: now. */
  readonly startedMs?: number | undefined;
}

/** How a batch, a lock request or a forwarded request follows its attempts. */
interface Hooks {
  /** Completes the call immediately before each attempt. */
  readonly prepare?: (call: Call) => Call;
  /** Reads the body of a response in place of its `text()`. */
  readonly readBody?: (response: HttpAnswer) => Promise<string>;
  /** Called for each attempt that fails or stalls, also one that the signal aborted. */
  readonly onFailure?: (error: RaftdbError) => void;
  /** Called at the end of each attempt, also of its batch, with the response if one has begun, and with the time at which it was sent. */
  readonly onResponse?: (response: HttpAnswer | undefined, error: RaftdbError | null, sentMs: number) => void;
  /** Called with each time that is left out of `timeoutMs`. */
  readonly onExtended?: (ms: number) => void;
  /** For a wait behind a load balancer, whose silence proves nothing: finds out whether it should have ended. Must not reject. */
  readonly isResponseDue?: ((isLikelyLost: boolean) => Promise<boolean>) | undefined;
}

/** What a write may change, by the names in the store. */
export interface WriteTargets {
  readonly keys: readonly string[];
  /** Those that it deletes. */
  readonly prefixes?: readonly string[];
}

/** A get, put, increment or delete as a part of `POST /batch`. */
export interface Operation {
  /** The read level; null for a write. */
  readonly level: string | null;
  /** A read whose value is parsed by `exactJson`, whatever the client's format is. */
  readonly isExact?: boolean;
  /** The caller passes a node's refusal on as it is, so a refused operation is repeated as a request of its own. */
  readonly needsOwnRefusal?: boolean;
  /** Null if a batch cannot express this call, or if its value is too long to be worth encoding. */
  toJson(valueLengthMax: number): string | null;
  /** What the call resolves with. */
  bodyOf(result: BatchResult): unknown;
}

/** What happened to one attempt of a request, for logs and metrics. */
export interface AttemptReport {
  /** The HTTP method. */
  readonly method: string;
  /** The first segment of the path, such as `key`. It never contains the name of a key. */
  readonly route: string;
  /** The address of the node. */
  readonly endpoint: string;
  /** The number of the attempt, counting from 1. */
  readonly attempt: number;
  /** The HTTP status, or null if there was no response. */
  readonly status: number | null;
  /** The error code, or null if there was no error. */
  readonly code: string | null;
  /** The duration of the attempt, in milliseconds. */
  readonly ms: number;
}

/** Names the cluster in which a revision or a fence is valid. */
export const clusterIdHeader = 'raftdb-cluster-id';

export function isWrite(call: Call): boolean {
  return call.method !== 'GET' && rulesOf(call).isRead !== true;
}

/** Whether a call may be retried after an attempt that may have taken effect. All methods but POST set a state. */
export function isRepeatable(call: Call): boolean {
  return call.idempotencyKey !== undefined || call.method !== 'POST' || rulesOf(call).isIdempotent === true;
}

/** 0 for an upload, whose size is unknown. */
export function bodyBytesOf({ body = '' }: Call): number {
  return typeof body === 'string' ? utf8Length(body) : typeof body === 'function' ? 0 : body.length;
}

/** The first part of a path, such as `key`. */
export function routeOf(path: string): string {
  return /^\/([^/?]*)/.exec(path)?.[1] ?? '';
}

/** The revision for which a node holds a request back, by its `min-revision` and `revision`; 0 if there is none. */
export function awaitedRevision(path: string): number {
  const named = path.includes('revision=') ? [...path.matchAll(/[?&](?:min-)?revision=(\d+)/g)] : [];
  return named.reduce((highest, [, digits]) => Math.max(highest, Number(digits)), 0);
}

/** Moves a call that waits for a revision out of the lane of the writes that would bring it. */
export function kindAt(path: string, kind: Kind): Kind {
  if (awaitedRevision(path) === 0) {
    return kind;
  }
  return kind === 'command' ? 'waitingBatch' : 'waitingRead';
}
