import { expect, it } from '@jest/globals';
import { allPages } from '../../src/paging.js';
import { systemRuntime } from '../../src/runtime.js';

/** A listing whose pages have the numbers 1 to `last`. The request for a later one is left to `beyond`. */
function listing(last: number, beyond: () => Promise<never>, signal?: AbortSignal) {
  const requests: { after?: string; revision?: number; signal?: AbortSignal }[] = [];
  const pages = allPages(
    systemRuntime,
    (position) => {
      const number = requests.push(position);
      return number > last ? beyond() : Promise.resolve({ next: String(number), revision: 7 });
    },
    signal,
  );
  return { pages, requests };
}

const never = (): Promise<never> => new Promise(() => undefined);

it('requests nothing more for a caller that stops within the first page', async () => {
  const { pages, requests } = listing(9, never);
  await pages.next();
  await pages.return();
  expect(requests).toEqual([{}]);
});

it('reads one page ahead at the revision of the first, and cancels that when the caller stops', async () => {
  const { pages, requests } = listing(2, never);
  await pages.next();
  await pages.next();
  expect(requests).toMatchObject([{}, { after: '1', revision: 7 }, { after: '2', revision: 7 }]);
  expect(requests[2]?.signal?.aborted).toBe(false);

  await pages.return();
  expect(requests[2]?.signal?.aborted).toBe(true);
});

it("cancels the page that is read ahead with the reason of the caller's signal", async () => {
  const caller = new AbortController();
  const { pages, requests } = listing(2, never, caller.signal);
  await pages.next();
  await pages.next();
  caller.abort('enough');
  expect(requests[2]?.signal?.reason).toBe('enough');
});

it('keeps the error of a page until the caller asks for that page', async () => {
  const { pages } = listing(2, () => Promise.reject(new Error('gone')));
  await pages.next();
  expect((await pages.next()).value).toEqual({ next: '2', revision: 7 });
  await expect(pages.next()).rejects.toThrow('gone');
});

it('lists all pages under fake timers, where no turn ends', async () => {
  const nexts = ['1', '2', null];
  const read = () => Promise.resolve({ next: nexts.shift() ?? null, revision: 7 });
  const pages = allPages({ ...systemRuntime, afterTurn: () => undefined }, read);
  await pages.next();
  await pages.next();
  expect((await pages.next()).value).toEqual({ next: null, revision: 7 });
});
