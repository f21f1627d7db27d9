import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import { Deadline } from '../../../src/services/context/request-context.js';
import type { RequestContext } from '../../../src/services/context/request-context.js';
import { linearizable } from '../../../src/services/gateway/read-barrier.js';
import { KeyService } from '../../../src/services/kv/key.service.js';
import { TxnService } from '../../../src/services/kv/txn.service.js';
import { LeaseService } from '../../../src/services/lease/lease.service.js';
import { LockService } from '../../../src/services/lock/lock.service.js';
import { startHttp } from '../../support/http/http-harness.js';
import type { HttpHarness } from '../../support/http/http-harness.js';

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp();
});

afterAll(() => http.close());

const call = (): RequestContext => ({
  client: null,
  address: '127.0.0.1',
  operation: 'test',
  deadline: new Deadline(1),
  isGone: () => false,
});
const value = encodeText('1.10');
const entries = [{ key: 'a', value }];
const options = { idempotency: null, precondition: null };
const fenced = { ...options, fence: { lock: 'job', fence: 999 } };
const lock = { name: 'job', lease: null, ttlMs: 5000, value, waitMs: 0, isLast: false, idempotency: null };
const transaction = { if: [], then: [{ op: 'get', key: 'a' }], else: [] } as const;

const withUnknownLease: Record<string, () => Promise<unknown>> = {
  put: () => http.app.get(KeyService).put(call(), { entries, lifetime: { lease: 7 } }, options),
  keepalive: () => http.app.get(LeaseService).keepAlive(call(), 7),
  revocation: () => http.app.get(LeaseService).revoke(call(), 7, null),
  lock: () => http.app.get(LockService).acquire(call(), { ...lock, lease: 7, ttlMs: 0 }),
};

const withLostLock: Record<string, () => Promise<unknown>> = {
  delete: () => http.app.get(KeyService).delete(call(), 'a', fenced),
  'prefix delete': () => http.app.get(KeyService).deletePrefix(call(), 'a', fenced),
  transaction: () => http.app.get(TxnService).run(call(), transaction, fenced),
  release: () => http.app.get(LockService).release(call(), fenced.fence, null),
};

describe('the services', () => {
  test('keys are written and read without a protocol', async () => {
    const keys = http.app.get(KeyService);
    const written = await keys.put(call(), { entries }, options);
    const at = { freshness: linearizable, revision: null };
    const read = await keys.get(call(), 'a', at, (stored, { revision }) => [
      stored && decodeText(stored.value),
      revision,
    ]);
    expect(read).toEqual(['1.10', written.revision]);
  });

  test.each(Object.entries(withUnknownLease))('a %s with an unknown lease is refused', async (_name, request) => {
    await expect(request()).rejects.toMatchObject({ code: 'LEASE_NOT_FOUND' });
  });

  test.each(Object.entries(withLostLock))('a %s under a lost lock is refused', async (_name, request) => {
    await expect(request()).rejects.toMatchObject({ code: 'LOCK_LOST' });
  });
});
