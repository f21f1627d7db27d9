import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { QuotaService } from '../../../../src/services/quota/quota.service.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { asking, passTime, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;
const ask = asking(() => http);

beforeEach(async () => {
  http = await startHttp();
  const capacity = { id: 'node01', storeBytes: 16_384, idempotencyBytes: 16_384, historyBytes: 0 };
  const data = encodeCommand({ idempotency: null, command: { kind: 'quota', step: 'announce', capacity } });
  await http.raft.propose(data, { timeoutMs: 1000 });
});

afterEach(() => http.close());

/** Writes until the store refuses. @returns What the refusal of a new key and the alarm say. */
async function remediesAfter(write: (number: number) => ReturnType<typeof ask>): Promise<unknown[]> {
  for (let number = 0; (await write(number)).status === 200; number += 1) {
    expect(number).toBeLessThan(1000);
  }
  const { body } = await ask('PUT', '/key/another', 'x'.repeat(2000));
  expect(body.code).toBe('STORAGE_FULL');
  return [body.detail, http.app.get(QuotaService).alarm()?.detail];
}

test('a store that is full of remembered responses names them, and has room again once they expire', async () => {
  const headers = (number: number) => ({ 'idempotency-key': `k${number}`, 'idempotency-retention': '60s' });
  for (const remedy of await remediesAfter((number) => ask('PUT', '/key/counter', 1, headers(number)))) {
    expect(remedy).toMatch(/Remembered responses .* Retry later/);
    expect(remedy).not.toMatch(/delete/i);
  }
  expect((await ask('PUT', '/key/counter', 1, headers(-2))).body.detail).toMatch(/shorter Idempotency-Retention/);
  await passTime(http, 61_000);
  expect(await ask('PUT', '/key/another', 1, headers(-1))).toMatchObject({ status: 200 });
});

test('a store that is full of keys says to delete some', async () => {
  for (const remedy of await remediesAfter((number) => ask('PUT', `/key/k${number}`, 1))) {
    expect(remedy).toMatch(/Delete keys/);
  }
});
