/** Prefix of every lock of this workload. */
export const holdersPrefix = 'holders/';

/** Short enough for ordinary faults to outlast, in milliseconds. */
export const ttlMs = 3000;
export const timeoutMs = 2000;

/** An outage of this length outlasts both every lock and every call, in milliseconds. */
export const outageMs = 5000;

/** Period of the `oncePer` job, in milliseconds. */
export const periodMs = 4000;

/** The monotonic clock that all processes of a machine share, in milliseconds. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
