/** The lock under which everybody adds to the counter, and the time of its leases in milliseconds. */
export const lockName = 'turn';
export const lockTtlMs = 3000;

export const counterKey = 'counter';

/** Whether the node writes the key itself, for whoever holds the lock. */
export function isHolderKey(key: string): boolean {
  return key.startsWith(`${lockName}/`);
}

/** A value of the counter says which addition led to it, and under which fence. */
export interface Addition {
  readonly count: number;
  /** No two additions have the same. */
  readonly name: string;
  readonly fence: number;
}

export function additionText({ count, name, fence }: Addition): string {
  return `${count} by ${name} under ${fence}`;
}

/** @param value - Null: the counter does not exist yet. */
export function additionIn(value: unknown): Addition {
  const [, count, name = '', fence] = /^(\d+) by (\S+) under (\d+)$/.exec(String(value)) ?? [];
  return { count: Number(count ?? 0), name, fence: Number(fence ?? 0) };
}

/** What is wrong with a step of the counter; null: nothing. */
export function faultInStep(from: Addition, to: Addition): string | null {
  if (to.count !== from.count + 1) {
    return `${additionText(to)} follows ${additionText(from)}: an addition is lost`;
  }
  return to.fence < from.fence ? `${additionText(to)} follows ${additionText(from)}: a fence did not hold` : null;
}
