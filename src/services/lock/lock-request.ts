import type { Idempotency, LeaseId } from '../../state-machine/index.js';

/** One attempt to acquire a lock. */
export interface LockRequest {
  readonly name: string;
  /** Null: the lock gets a lease of its own. */
  readonly lease: LeaseId | null;
  /** Of that new lease; 0 if there is none. */
  readonly ttlMs: number;
  /** A JSON text in UTF-8, as it was given. */
  readonly value: Uint8Array;
  /** 0: it does not wait. */
  readonly waitMs: number;
  /** Whether no other attempt of this request may get the lock afterwards (ADR 24). Only without a wait. */
  readonly isLast: boolean;
  readonly idempotency: Idempotency | null;
}
