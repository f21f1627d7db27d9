import assert from 'node:assert/strict';

/** Work that is done again and again. Only `run` is timed. */
export interface Job<Result = unknown> {
  /** Precedes each run. */
  before?(): unknown;
  run(): Promise<Result>;
  /** Follows each run, and throws unless it did its work. */
  check(result: Result): unknown;
  /** For a run that makes many calls and counts them itself. */
  rateOf?(result: Result): number;
  /** Follows the last run. */
  close?(): unknown;
}

export function checked<Result>(run: () => Promise<Result>, check: (result: Result) => unknown): Job<Result> {
  return { run, check };
}

/** A job whose result must equal `expected`. */
export function gives(expected: unknown, run: () => Promise<unknown>): Job {
  return checked(run, (result) => {
    assert.deepEqual(result, expected);
  });
}

/** A job whose result must exceed the previous one, as a revision, a fence or a counter does. */
export function rises(run: () => Promise<number>): Job {
  let last = 0;
  return checked(run, (result) => {
    assert.ok(result > last, `${result} follows ${last}`);
    last = result;
  });
}

/** A job whose every run must make a new revision. */
export function writes(run: () => Promise<{ readonly revision: number }>): Job {
  return rises(async () => (await run()).revision);
}

/** A job that is judged by what it leaves in the store: `read` must return `expected`. */
export function leaves(expected: unknown, read: () => Promise<unknown>, run: () => Promise<unknown>): Job {
  return checked(run, async () => {
    assert.deepEqual(await read(), expected);
  });
}

export function after(before: () => unknown, job: Job): Job {
  return { ...job, before };
}

export function times<Item>(length: number, itemAt: (index: number) => Item): Item[] {
  return Array.from({ length }, (_, index) => itemAt(index));
}

export function atOnce<Result>(count: number, call: (index: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(times(count, call));
}

/** Calls `work` for consecutive parts of `items`, from several callers that each wait for their last call. */
export async function inParts<Item>(
  items: readonly Item[],
  { size, callers }: { readonly size: number; readonly callers: number },
  work: (part: Item[]) => Promise<unknown>,
): Promise<void> {
  const parts = times(Math.ceil(items.length / size), (index) =>
    items.slice(index * size, (index + 1) * size),
  ).values();
  await atOnce(callers, async () => {
    for (const part of parts) {
      await work(part);
    }
  });
}
