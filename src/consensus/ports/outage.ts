/** An error of a store that says whether it is temporary. */
export interface TransientError {
  /** The store is full or unreachable for now. Opening it again shows what is durable. Other errors are permanent. */
  readonly isOutage: boolean;
  /** The store has no space. The operation had no effect. */
  readonly isFull: boolean;
}

export type Outage = Error & TransientError;

/** Whether the error is temporary: the store may work again later without a restart of this process. */
export function isOutage(error: unknown): error is Outage {
  return error instanceof Error && 'isOutage' in error && error.isOutage === true;
}

/** Whether a store had no space for an operation. */
export function isFull(error: unknown): error is Outage {
  return error instanceof Error && 'isFull' in error && error.isFull === true;
}
