import { expect, jest, test } from '@jest/globals';
import { encodeText } from '../../../../src/shared/lib/bytes.js';
import { Steps } from '../../../../src/shared/lib/steps.js';
import { expectedResponseBytes } from '../../../../src/services/kv/txn-response-size.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { startHttp } from '../../../support/http/http-harness.js';

test('a read waits for a partly applied command turn by turn, even if nothing else continues it', async () => {
  const http = await startHttp();
  try {
    const { app, store } = http;
    const entries = Array.from({ length: 10 * 256 }, (_, number) => ({ key: `k${number}`, value: encodeText('1') }));
    const data = encodeCommand({ idempotency: null, command: { kind: 'put', entries, condition: null } });
    const begun = store.begin({ index: 100, timeMs: 0, data });
    expect(begun instanceof Steps && !begun.advance(() => store.isBusy)).toBe(true);
    expectedResponseBytes({ if: [], then: [{ op: 'get', key: 'k1' }], else: [] }, store);
    await app.inject('/metrics');
    expect(store.isBusy).toBe(true);
    const step = jest.spyOn(store, 'step');
    const response = await app.inject('/key?prefix=k&countOnly=true&level=stale');
    expect(response.json()).toMatchObject({ count: entries.length });
    expect(step.mock.calls.length).toBeGreaterThanOrEqual(10);
  } finally {
    await http.close();
  }
});
