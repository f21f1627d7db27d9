import { afterEach, expect, jest, test } from '@jest/globals';
import { gatewayOver } from '../../support/gateway.js';
import type { RequestOptions } from '../../../src/consensus/raft.service.js';
import { Keepalives } from '../../../src/services/lease/keepalives.js';

test.each([0, 1])(
  'keepalives in one entry keep their own timeouts, with the short one at position %d',
  async (short) => {
    const timeouts: number[] = [];
    let apply: (result: unknown) => void = () => undefined;
    const proposeOwn = (_data: Uint8Array, { timeoutMs }: RequestOptions) => {
      timeouts.push(timeoutMs);
      return new Promise((resolve) => (apply = resolve));
    };
    const keepalives = new Keepalives(gatewayOver({ proposeOwn }), null);
    const renewals = [0, 1].map((at) => keepalives.renew(at + 1, { timeoutMs: at === short ? 1 : 60_000 }));

    await expect(renewals[short]).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    apply({ kind: 'keptAlive', ttlsMs: [5000, 5000] });
    expect(await renewals[1 - short]).toBe(5000);
    expect(timeouts).toEqual([60_000]);
  },
);

/** Keepalives on a clock that stands still, whose entries are applied by `apply`. */
function withHeldEntries() {
  jest.useFakeTimers();
  const pending: (() => void)[] = [];
  const proposeOwn = () =>
    new Promise((resolve) => pending.push(resolve.bind(null, { kind: 'keptAlive', ttlsMs: [5000, 5000] })));
  const keepalives = new Keepalives(gatewayOver({ proposeOwn }), null);
  const renew = async (id: number) => {
    const ttlMs = keepalives.renew(id, { timeoutMs: 60_000 });
    await jest.advanceTimersByTimeAsync(0);
    return { ttlMs };
  };
  return { keepalives, renew, pending };
}

afterEach(() => {
  jest.useRealTimers();
});

test('keepalives in sequence wait for no timer', async () => {
  const { keepalives, renew, pending } = withHeldEntries();
  for (const id of [1, 2, 3]) {
    const { ttlMs } = await renew(id);
    expect([pending.length, keepalives.isIdle]).toEqual([1, false]);
    pending.pop()?.();
    expect(await ttlMs).toBe(5000);
  }
  await jest.advanceTimersByTimeAsync(0);
  expect(keepalives.isIdle).toBe(true);
});

test.each([
  ['is applied', true, 0],
  ['is lost', false, 50],
])('keepalives share the entry after one that %s', async (_name, isApplied, waitMs) => {
  const { renew, pending } = withHeldEntries();
  await renew(1);
  const later = [await renew(2), await renew(3)];
  expect(pending).toHaveLength(1);
  if (isApplied) {
    pending[0]?.();
  }
  await jest.advanceTimersByTimeAsync(waitMs);
  expect(pending).toHaveLength(2);
  pending[1]?.();
  expect(await Promise.all(later.map(({ ttlMs }) => ttlMs))).toEqual([5000, 5000]);
});
