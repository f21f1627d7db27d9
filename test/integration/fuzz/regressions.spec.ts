import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ByteWriter } from '../../../src/shared/lib/bytes.js';
import { revisionBump } from '../../../src/shared/rules/revision-bump.js';
import { keyHeadOf } from '../../../src/state-machine/keyspace/records/key-record.js';
import { startHttp } from '../../support/http/http-harness.js';
import type { HttpHarness } from '../../support/http/http-harness.js';
import { backupFile } from '../../tools/fuzz/backups.js';

let http: HttpHarness;

beforeEach(async () => {
  http = await startHttp();
});

afterEach(() => http.close());

test.each(['/key', '/txn', '/lock/a'])(
  'POST %s locates a syntax error that follows multi-byte characters',
  async (url) => {
    const response = await http.app.inject({ method: 'POST', url, payload: '{"a":"€€",}' });
    expect(response.json()).toMatchObject({ code: 'INVALID_JSON', detail: expect.stringContaining('character 11') });
  },
);

const permanent = { isBytes: false, lease: null, expiresMs: null };

test.each([
  ['revision is too high', Number.MAX_SAFE_INTEGER - revisionBump, null, '1'],
  ['a value is not valid JSON', 1, { ...permanent, isBytes: true }, '"\\x'],
  ['a lock holder has no lease', 1, { ...permanent, isHolder: true }, '1'],
])('a backup with a correct digest is refused: %s', async (reason, revision, extra, value) => {
  const record = new ByteWriter().u32(keyHeadOf(1, extra)).u8(0x61).text(value).u53(1).u53(1).u53(1).take();
  const payload = await backupFile({ revision, level: 1, keyCount: 1, schemas: [], limits: [], blocks: [record] });
  const response = await http.app.inject({ method: 'POST', url: '/restore', payload });
  expect(response.json()).toMatchObject({ code: 'INVALID_BACKUP', detail: expect.stringContaining(reason) });
  expect(http.store.revision()).toBe(0);
});
