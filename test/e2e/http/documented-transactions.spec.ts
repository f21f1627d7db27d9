import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { transactionExamples } from '../../../src/http/routes/kv/txn-examples.js';
import { commandsOf } from '../../support/documented-commands.js';
import { startHttp } from '../../support/http/http-harness.js';
import type { HttpHarness } from '../../support/http/http-harness.js';
import { kept } from '../../support/kept.js';
import { itWith } from '../../support/optional.js';
import { listenOnLoopback } from '../../support/ports.js';

const itWithCurl = itWith('curl');
const run = promisify(execFile);
const commands = commandsOf('docs/reference/transactions.md', 'Transactions');

let http: HttpHarness;
let home: string;

beforeAll(async () => {
  http = await startHttp();
  const port = await listenOnLoopback(http.app);
  home = mkdtempSync(join(tmpdir(), 'raftdb-transactions-'));
  const settings = ['silent', 'noproxy = "*"', `connect-to = "localhost:8091:127.0.0.1:${port}"`, ''];
  writeFileSync(join(home, '.curlrc'), settings.join('\n'));
});

afterAll(async () => {
  await http.close();
  rmSync(home, { recursive: true, force: true });
});

itWithCurl(
  'the transactions of docs/reference/transactions.md run one after the other, each with the effect that is said',
  async () => {
    const answers: unknown[] = [];
    for (const command of commands) {
      const { stdout } = await run('sh', ['-c', command], { env: { ...process.env, HOME: home } });
      answers.push(JSON.parse(stdout));
    }
    expect(answers).toEqual([
      { revision: 1 },
      { succeeded: true, revision: 2, results: [{ revision: 2 }, { revision: 2 }] },
      { succeeded: true, revision: 3, results: [{ revision: 3 }, { revision: 3 }, { deleted: 0 }] },
      expect.objectContaining({
        changes: [expect.objectContaining({ value: 50 }), expect.objectContaining({ value: 10 })],
      }),
      { succeeded: true, revision: 4, results: [{ revision: 4 }] },
    ]);
    const keys = ['accounts/alice', 'accounts/bob', 'config/pool', 'config/url'];
    expect(keys.map((key) => kept(http.store.read().keyspace.get(key))?.value)).toEqual([
      '70',
      '50',
      '10',
      '"db-02:5432"',
    ]);
  },
);

test('they are those of the explorer', () => {
  const bodies = commands.flatMap((command) =>
    [...command.matchAll(/\/txn -d '([^']*)'/g)].map(([, body = '']) => body),
  );
  const { transfer, publish, rollBack } = transactionExamples;
  expect(bodies.map((body): unknown => JSON.parse(body))).toEqual(
    [transfer, publish, rollBack].map(({ value }) => value),
  );
});
