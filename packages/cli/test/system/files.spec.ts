import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { RaftdbClient } from '../../../client/src/index.js';
import { endOf, program, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

let cluster: ProcessCluster;
let client: RaftdbClient;
let folder: string;
let endpoint: string;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1);
  folder = mkdtempSync(join(tmpdir(), 'raftctl-files-'));
  endpoint = cluster.node('node01').url;
  client = new RaftdbClient(endpoint);
});

afterAll(async () => {
  await client.close();
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

/** Runs a script that stops at its first failure. Pipes and redirections are those of a real shell. */
function shell(script: string): Promise<Run> {
  const raftctl = `raftctl() { '${process.execPath}' '${program}' "$@"; }`;
  const env = { PATH: process.env.PATH, HOME: folder, RAFTDB_ENDPOINTS: endpoint };
  const child = spawn('bash', ['--norc', '-ec', `${raftctl}\n${script}`], { cwd: folder, env });
  child.stdin.end();
  return endOf(child);
}

const succeeded = { code: 0, errors: '' };
const limit = 2 ** 20;
const noise = (length: number): Buffer => createHash('shake256', { outputLength: length }).digest();
const base64Of = (bytes: Uint8Array | string | undefined): string => Buffer.from(bytes ?? 'missing').toString('base64');

const files = Object.entries({
  empty: '',
  newline: '\n',
  'one-line': 'blue\n',
  'no-last-newline': 'a\nb',
  'last-newlines': 'a\n\n\n',
  'bom-crlf': '\ufeffa\r\nb\r\n',
  'utf-16': Buffer.from('\ufeffa\r\n', 'utf16le'),
  nul: 'a\0b',
  json: '"a"\n',
  controls: '\u0001'.repeat(limit),
  noise: noise(limit),
});

it.each(files)('the file %s goes in and comes out byte for byte', async (name, contents) => {
  writeFileSync(join(folder, name), contents);
  const run = await shell(`
    raftctl put a --file ${name}; raftctl get a --file copy; cmp ${name} copy
    raftctl put b <${name}; raftctl get b --file - | cmp - ${name}
    raftctl kv put c @${name}`);
  const isOneLine = ['newline', 'one-line', 'utf-16', 'json'].includes(name);
  expect(run).toMatchObject({ code: 0, errors: expect.stringMatching(isOneLine ? /^Note: .* pipe it\.\n$/ : /^$/) });
  expect(base64Of(await client.getRaw('c')) === base64Of(contents)).toBe(true);
});

it.each([
  ['echo blue | raftctl put piped', 'blue'],
  ['raftctl put piped <<<blue', 'blue'],
  ['echo blue >gone; { rm gone; raftctl put piped; } <gone', 'blue'],
  ["printf 'blue\\r\\n' | raftctl put piped -", 'blue'],
  ["printf '\\377\\376b\\0\\r\\0\\n\\0' | raftctl put piped", 'b'],
  ["printf 'a\\nb\\n' | raftctl put piped", 'a\nb\n'],
  ["printf '\\377\\n' | raftctl put piped", Uint8Array.of(0xff, 0x0a)],
  ['echo blue | raftctl put piped --file -', 'blue\n'],
  ["echo '[1]' | raftctl put piped --json --file -", [1]],
  ["raftctl put piped -- '-----BEGIN'", '-----BEGIN'],
])('%s stores %j', async (script, value) => {
  expect(await shell(script)).toMatchObject(succeeded);
  expect(await client.get('piped')).toEqual(value);
});

it('refuses an argument that is not UTF-8', async () => {
  expect(await shell("raftctl put a $'\\377'")).toMatchObject({ code: 2, errors: expect.stringContaining('U+FFFD') });
});

it('get writes all bytes to a pipe that is smaller than they are, and adds nothing', async () => {
  await client.put('large', noise(limit));
  writeFileSync(join(folder, 'large'), noise(limit));
  expect(await shell('raftctl get large | dd bs=16 2>/dev/null | cmp - large')).toMatchObject(succeeded);
});

it('get --file creates a private file, and leaves it alone if the key is missing', async () => {
  await client.put('secret', 'kept');
  expect(await shell('raftctl get secret --file saved; raftctl get missing --file saved')).toMatchObject({ code: 3 });
  const saved = join(folder, 'saved');
  expect([readFileSync(saved, 'utf8'), statSync(saved).mode & 0o777]).toEqual(['kept', 0o600]);
});

it.each([
  [`head -c ${limit + 1} /dev/zero | raftctl put over`, /1048576 bytes.*--value-bytes-max/s],
  [`head -c ${15 * limit} /dev/zero | raftctl put over`, /1048576 bytes.*--value-bytes-max/s],
  ['raftctl put over --file /dev/zero', /larger than 16 MiB.*Split/],
  ['raftctl put over </dev/zero', /larger than 16 MiB.*Split/],
])('%s is refused with the remedy', async (script, message) => {
  expect(await shell(script)).toMatchObject({ code: 4, errors: expect.stringMatching(message) });
});

it.each(['raftctl put over <.', 'raftctl put over blue --file -'])('%s is invalid usage', async (script) => {
  expect(await shell(script)).toMatchObject({ code: 2 });
});

it('a transaction writes and compares bytes, and JSON output has them in the form of the server', async () => {
  const bytes = '"value":"//4=","encoding":"base64"';
  const { revision } = await client.put('shown', 1);
  const { out, ...run } = await shell(`
    echo '{"then":[{"op":"put","key":"shown",${bytes}}]}' | raftctl txn >/dev/null
    echo '{"if":[{"key":"shown",${bytes}}],"then":[{"op":"get","key":"shown"}]}' | raftctl txn | tail -1
    raftctl get shown -o json; raftctl ls shown -o json; raftctl history shown -o json`);
  expect(run).toEqual(succeeded);
  expect(out.trimEnd().split('\n')).toEqual(Array.from({ length: 4 }, () => expect.stringContaining(bytes)));
  for (const [format, expected] of [
    ['json', bytes],
    ['text', 'put shown base64://4=\n'],
  ] as const) {
    const watch = startIn(folder, ['watch', 'shown', '--since', `${revision}`, '-o', format], {
      RAFTDB_ENDPOINTS: endpoint,
    });
    const [line] = (await once(watch.stdout, 'data')) as [Buffer];
    watch.kill();
    expect(line.toString()).toContain(expected);
  }
});

it('export and import keep bytes, however many and large, and their kind', async () => {
  const values = new Map<string, unknown>([
    ...Array.from({ length: 300 }, (_, index) => [`moved/${100 + index}`, index < 150 ? 1 : noise(index)] as const),
    ['moved/empty', Buffer.of()],
    ['moved/large-1', noise(limit)],
    ['moved/large-2', noise(limit)],
    ['moved/lookalike', { value: '//4=', encoding: 'base64' }],
    ['moved/text', Buffer.from('text')],
  ]);
  await Promise.all([...values].map(([key, value]) => client.put(key, value)));
  await client.put('moved/expiring', noise(9), { ttl: '1h' });
  const run = await shell('raftctl export moved/ >keys.json; raftctl del --prefix moved/; raftctl import keys.json');
  expect(run).toMatchObject({
    code: 0,
    errors: expect.stringMatching(/^Skipped 1 key with a lease or TTL\.\nTo undo.*\n$/),
  });
  const described = (key: string, value: unknown): string =>
    `${key} ${value instanceof Uint8Array ? base64Of(value) : JSON.stringify(value)}`;
  const imported = [];
  for await (const { key, value } of client.list('moved/')) {
    imported.push(described(key, value));
  }
  expect(imported).toEqual([...values].map(([key, value]) => described(key, value)));
});

it('imports any file from Consul byte for byte, and skips only what exceeds the limit', async () => {
  const dump = [...files, ['over', noise(limit + 1)] as const].map(([name, contents]) => ({
    key: `consul/${name}`,
    value: base64Of(contents),
  }));
  writeFileSync(join(folder, 'consul.json'), JSON.stringify(dump));
  const summary = `${files.length} keys from consul, 1 skipped\n`;
  const { out } = await shell('raftctl import --partial --dry-run consul.json; raftctl import --partial consul.json');
  expect(out).toBe(`Would import ${summary}Imported ${summary}`);
  for (const { key, value } of dump.slice(0, -1)) {
    expect([key, base64Of(await client.getRaw(key)) === value]).toEqual([key, true]);
  }
});
