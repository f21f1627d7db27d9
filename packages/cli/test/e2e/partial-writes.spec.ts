import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

type Reply = readonly [status: number, body: object];

const folder = mkdtempSync(join(tmpdir(), 'raftctl-partial-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Runs a command against a node that gives these replies in order, and then repeats the last. */
async function raftctl(args: readonly string[], replies: readonly Reply[], input = ''): Promise<Run | undefined> {
  let count = 0;
  let run: Run | undefined;
  await withServer(
    (request, response) => {
      const [status, body] = replies[Math.min(count++, replies.length - 1)] ?? [500, {}];
      request.resume().once('end', () => {
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
      });
    },
    async (endpoint) => {
      const child = startIn(folder, args, { RAFTDB_ENDPOINTS: endpoint, RAFTDB_TIMEOUT: '2s' });
      child.stdin.end(input);
      run = await endOf(child);
    },
  );
  return run;
}

const deleted = (count: number): Reply => [200, { revision: 1, deleted: count }];
const forbidden: Reply = [403, { code: 'FORBIDDEN', detail: 'The cause.' }];

describe.each<[string, Reply, number]>([
  ['invalid', [400, { code: 'INVALID_KEY', detail: 'The cause.' }], 2],
  ['refused', forbidden, 4],
  ['not served', [503, { code: 'NO_LEADER', detail: 'The cause.' }], 5],
])('a write that is %s', (_name, failure, code) => {
  it('makes del exit with 6 and name what it has deleted', async () => {
    const run = await raftctl(['del', 'a', 'missing', 'b', 'c', 'd'], [deleted(1), deleted(0), deleted(1), failure]);
    expect(run).toMatchObject({ code: 6, out: '' });
    expect(run?.errors).toMatch(/^raftctl: Deleted "a", "b", then stopped at "c": .*The cause/);
  });

  it('keeps its own exit code if del has deleted nothing', async () => {
    expect(await raftctl(['del', 'missing', 'a'], [deleted(0), failure])).toMatchObject({ code });
  });

  it('makes import exit with 6 only once a batch is written', async () => {
    const keys = JSON.stringify(Object.fromEntries(Array.from({ length: 501 }, (_, index) => [`k${index}`, 1])));
    const run = await raftctl(['import', '-'], [[200, { revision: 1 }], failure], keys);
    expect(run).toMatchObject({ code: 6, out: '' });
    expect(run?.errors).toMatch(/stopped after 500 of 501 keys.*The cause/s);
    expect(await raftctl(['import', '-'], [failure], keys)).toMatchObject({ code });
  });
});

it('names the prefixes that del has deleted', async () => {
  const run = await raftctl(['del', '--prefix', 'a/', 'b/'], [deleted(7), forbidden]);
  expect(run?.errors).toMatch(
    /^To undo.* --prefix a\/ --to 0 --endpoints \S+\nraftctl: Deleted the keys under "a\/", then stopped at "b\/"/,
  );
});
