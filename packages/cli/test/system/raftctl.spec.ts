import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { loadSettings } from '../../../../src/platform/config/reading/load-settings.js';
import { freePorts } from '../../../../test/support/ports.js';
import { NodeProcess } from '../../../../test/support/cluster/node-process.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { variables } from '../../src/connection.js';
import { endOf, program, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

let cluster: ProcessCluster;
let folder: string;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
  folder = mkdtempSync(join(tmpdir(), 'raftctl-'));
});

afterAll(async () => {
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

/** Starts the program as a shell does, in a folder of its own. */
function start(args: readonly string[], env: Readonly<Record<string, string>> = {}): ChildProcessWithoutNullStreams {
  const endpoints = cluster.nodes.map(({ url }) => url).join();
  return startIn(folder, args, { RAFTDB_ENDPOINTS: endpoints, ...env });
}

async function raftctl(args: readonly string[], input = '', env: Readonly<Record<string, string>> = {}): Promise<Run> {
  const child = start(args, env);
  child.stdin.end(input);
  return endOf(child);
}

const ok = (out: string): Run => ({ code: 0, out, errors: '' });

it.each(['a b', '/a', 'a//b', 'a/../b', '..', '100%', '%2F', 'é', '__proto__', '-x'])(
  'takes and prints the key %j as it is',
  async (key) => {
    expect(await raftctl(['put', '--', key, 'here'])).toMatchObject({ code: 0 });
    expect(await raftctl(['get', '--', key])).toEqual(ok('here\n'));
    expect((await raftctl(['ls'])).out.split('\n')).toContain(key);
    expect(await raftctl(['del', '--', key])).toEqual(ok('1 deleted\n'));
  },
);

it('takes texts, JSON and standard input', async () => {
  await raftctl(['put', 'v', '5']);
  expect(await raftctl(['get', 'v', '-o', 'json'])).toMatchObject({ out: expect.stringContaining('"value":"5"') });
  await raftctl(['put', 'v', '{"a": 1}', '--json']);
  expect(await raftctl(['get', 'v'])).toEqual(ok('{"a":1}\n'));
  await raftctl(['put', 'v', '-'], 'two\nlines\n');
  expect(await raftctl(['get', 'v'])).toEqual(ok('two\nlines\n'));
  await raftctl(['put', 'v'], '\ufeffwith a mark');
  expect(await raftctl(['get', 'v'])).toEqual(ok('with a mark\n'));
  expect(await raftctl(['ls', '-l', 'v'])).toMatchObject({
    out: expect.stringMatching(/KEY +REVISION +VERSION +VALUE\nv /),
  });
});

describe('the exit code and the message say what happened', () => {
  it.each([
    ['no such key', ['get', 'nix'], 3, /no key "nix"/],
    ['a condition', ['put', 'there', '2', '--if-missing'], 4, /The key exists/],
    ['a wrong time', ['put', 'a', '1', '--ttl', '30'], 2, /unit/],
    ['wrong JSON', ['put', 'a', '{a}', '--json'], 2, /The value is not JSON/],
    ['a typing mistake', ['gett', 'a'], 2, /Did you mean get/],
    ['an unknown flag', ['get', 'a', '--levl', 'stale'], 2, /Did you mean --level/],
    ['a missing file', ['get', 'a', '--cacert', 'nix.crt'], 2, /--cacert cannot be read/],
    ['a restore without --yes', ['restore', 'nix.backup', '--yes'], 1, /ENOENT/],
    ['a token that allows nothing', ['token', 'create', 'a'], 2, /--read app\//],
    ['no such lease', ['lease', 'show', '00000000000001'], 3, /lease/],
    ['no such member', ['member', 'remove', 'node09'], 3, /`raftctl member` lists/],
    ['no member to replace', ['member', 'replace', 'node09'], 3, /`raftctl member` lists/],
    ['a command that a group has not', ['member', 'add'], 2, /Available commands: list, remove, replace/],
    ['a revision that is none', ['get', 'a', '--revision', 'x'], 2, /--revision .* whole number/],
    ['a command without --', ['lock', 'a', 'ls', '-l'], 2, /unknown option|Put -- before/],
    ['a command that is not set apart', ['lock', 'a', 'ls', '-w', 'json'], 2, /raftctl lock a -- ls/],
    ['another answer than yes', ['token', 'require', 'maybe'], 2, /yes, no/],
  ] as const)('%s', async (_name, args, code, message) => {
    await raftctl(['put', 'there', '1']);
    const run = await raftctl(args);
    expect(run).toMatchObject({ code, out: '' });
    expect(run.errors).toMatch(message);
    expect(run.errors).not.toMatch(/\n {4}at /);
  });
});

it('says what to do if no node answers', async () => {
  await withServer(
    ({ socket }) => socket.destroy(),
    async (endpoint) => {
      const run = await raftctl(['get', 'a', '--endpoints', endpoint, '--timeout', '200ms']);
      expect(run).toMatchObject({ code: 5, out: '', errors: expect.stringContaining('--endpoints') });
    },
  );
});

it.each([
  ['http', 6],
  ['https', 5],
])('exits with 6 only if an unanswered write was sent: %s gives %i', async (scheme, code) => {
  await withServer(
    ({ socket }) => socket.destroy(),
    async (endpoint) => {
      expect(
        await raftctl(['put', 'a', '1', '--endpoints', `${scheme}://${endpoint}`, '--timeout', '1s']),
      ).toMatchObject({ code });
    },
  );
});

it('writes nothing after Ctrl-C', async () => {
  const child = start(['put', 'interrupted', '-']);
  // More than a pipe holds: the program is reading when all is written.
  await new Promise((done) => child.stdin.write('x'.repeat(1_000_000), done));
  child.stdin.on('error', () => undefined);
  child.kill('SIGINT');
  child.stdin.end();
  expect(await endOf(child)).toEqual({ code: null, out: '', errors: '' });
  expect(await raftctl(['get', 'interrupted'])).toMatchObject({ code: 3 });
});

it('ends with the code of the signal if the command under a lock did not run', async () => {
  let child: ChildProcessWithoutNullStreams | undefined;
  await withServer(
    // One signal only: raftctl sends another request to withdraw the first, and a second signal would kill it.
    () => child?.killed === false && child.kill('SIGTERM'),
    async (endpoint) => {
      child = start(['lock', 'locks/waiting', '--endpoints', endpoint, '--', 'echo', 'done']);
      expect(await endOf(child)).toEqual({ code: 143, out: '', errors: '' });
    },
  );
});

it.each(['lock', 'elect'])('%s without a command ends with the code of the signal', async (command) => {
  const child = start([command, `locks/${command}`]);
  child.stdout.once('data', () => child.kill('SIGINT'));
  expect(await endOf(child)).toMatchObject({ code: 130, errors: '' });
});

it('understands the words of etcdctl and consul', async () => {
  await raftctl(['kv', 'put', 'words/a', '1']);
  expect(await raftctl(['kv', 'get', 'words/a'])).toEqual(ok('1\n'));
  expect(await raftctl(['get', '--prefix', 'words/', '-w', 'json'])).toMatchObject({
    out: expect.stringMatching(/^\[\{"key":"words\/a"/),
  });
  expect(await raftctl(['endpoint', 'health'])).toMatchObject({
    code: 0,
    out: expect.stringContaining('The cluster is healthy.'),
  });
  expect(await raftctl(['snapshot', 'save', 'a.backup'])).toMatchObject({ code: 0 });
});

it('runs a command under a lock, one at a time, and passes its exit code on', async () => {
  const job = ['lock', 'locks/job', '--', 'sh', '-c', 'echo "$RAFTDB_LOCK $RAFTDB_FENCE"; exit 7'];
  const runs = await Promise.all([raftctl(job), raftctl(job)]);
  expect(runs.map(({ code }) => code)).toEqual([7, 7]);
  const fences = runs.map(({ out }) => Number(/^locks\/job (\d+)\n$/.exec(out)?.[1]));
  expect(fences[0]).not.toBe(fences[1]);
  const inner = `'${process.execPath}' '${program}' lock locks/job --no-wait -- true`;
  const taken = await raftctl(['lock', 'locks/job', '--', 'sh', '-c', inner]);
  expect(taken).toMatchObject({ code: 4, errors: expect.stringContaining('locks/job is taken') });
});

it('ends the command when the lock is lost', async () => {
  const stolen = `'${process.execPath}' '${program}' del --prefix locks/stolen/ >/dev/null; exec sleep 60`;
  const run = await raftctl(['lock', 'locks/stolen', '--ttl', '10s', '--', 'sh', '-c', stolen]);
  expect(run).toMatchObject({ code: 4, errors: expect.stringContaining('The lock was taken away.') });
});

it('moves data in and out, and says what it leaves out', async () => {
  const base64 = (value: string | Buffer): string => Buffer.from(value).toString('base64');
  const etcd = {
    header: { cluster_id: 1, revision: 9 },
    kvs: [
      { key: base64('from/etcd'), value: base64('5') },
      { key: base64('from/leased'), value: base64('x'), lease: 7587 },
      { key: base64('from/bytes'), value: base64(Buffer.from([0xff, 0xfe])) },
    ],
  };
  writeFileSync(join(folder, 'etcd.json'), JSON.stringify(etcd));
  const run = await raftctl(['import', 'etcd.json']);
  expect(run).toMatchObject({ code: 0, out: 'Imported 2 keys from etcd, 1 skipped\n' });
  expect(run.errors).toMatch(/^Skipped "from\/leased": it belongs to a lease\n$/);
  const consul = [
    { key: 'from/consul', flags: 0, value: base64('{"a":1}') },
    { key: 'from/folder/', flags: 0, value: '' },
  ];
  await raftctl(['import', '--json', '-'], JSON.stringify(consul));

  await raftctl(['put', 'from/short', '1', '--ttl', '1h']);
  const exported = await raftctl(['export', 'from/']);
  expect(exported.out).toBe(
    '{\n  "from/bytes\\u0000base64": "//4=",\n  "from/consul": {"a":1},\n  "from/etcd": "5"\n}\n',
  );
  expect(exported.errors).toMatch(/^Skipped 1 key /);
  await raftctl(['del', '--prefix', 'from/']);
  expect(await raftctl(['import', '-'], exported.out)).toMatchObject({
    out: 'Imported 3 keys from raftdb, 0 skipped\n',
  });
  expect((await raftctl(['export', 'from/'])).out).toBe(exported.out);
});

it('keeps all digits of numbers', async () => {
  const [id, sum] = ['12345678901234567890', '0.12345678901234567890'];
  await raftctl(['put', 'digits/a', id, '--json']);
  await raftctl(['txn', '-'], `{"then": [{"op": "put", "key": "digits/b", "value": {"sum": ${sum}}}]}`);
  expect(await raftctl(['get', 'digits/a'])).toEqual(ok(`${id}\n`));
  expect(await raftctl(['get', 'digits/b', '-o', 'json'])).toMatchObject({ out: expect.stringContaining(sum) });
  expect(await raftctl(['ls', '-l', 'digits/'])).toMatchObject({ out: expect.stringContaining(id) });
  const { out: exported } = await raftctl(['export', 'digits/']);
  expect(exported).toBe(`{\n  "digits/a": ${id},\n  "digits/b": {"sum": ${sum}}\n}\n`);
  await raftctl(['del', '--prefix', 'digits/']);
  await raftctl(['import', '-'], exported);
  expect(await raftctl(['export', 'digits/'])).toEqual(ok(exported));
});

it('imports what fits, and names the rest', async () => {
  const content = { 'sizes/a': 1, 'sizes/large': 'x'.repeat(2 ** 20), 'sizes/z': 2 };
  const run = await raftctl(['import', '-'], JSON.stringify(content));
  expect(run).toMatchObject({ code: 6, out: 'Imported 2 keys from raftdb, 1 skipped\n' });
  expect(run.errors).toMatch(/^Skipped "sizes\/large": .*1048576 bytes/);
  expect(await raftctl(['ls', 'sizes/'])).toEqual(ok('sizes/a\nsizes/z\n'));
});

it('backs up and restores', async () => {
  await raftctl(['put', 'kept', 'yes']);
  expect(await raftctl(['backup', 'all.backup'])).toMatchObject({ code: 0 });
  await raftctl(['put', 'kept', 'no']);
  expect(await raftctl(['restore', 'all.backup'])).toMatchObject({ code: 2 });
  expect(await raftctl(['restore', 'all.backup', '--yes'])).toMatchObject({ code: 0 });
  expect(await raftctl(['get', 'kept'])).toEqual(ok('yes\n'));
  expect(readFileSync(join(folder, 'all.backup')).subarray(0, 6).toString()).toBe('RAFTDB');
});

it('learns the nodes from a profile', async () => {
  const endpoints = cluster.node('node02').url;
  const profiles = join(folder, '.config', 'raftctl');
  const { mkdirSync } = await import('node:fs');
  mkdirSync(profiles, { recursive: true });
  writeFileSync(join(profiles, 'profiles.json'), JSON.stringify({ two: { endpoints } }));
  const env = { RAFTDB_ENDPOINTS: '', RAFTDB_PROFILE: 'two' };
  expect(await raftctl(['leader'], '', env)).toMatchObject({ code: 0 });
  expect(await raftctl(['leader', '--profile', 'three'], '', env)).toMatchObject({
    code: 2,
    errors: expect.stringContaining('It has: two'),
  });
});

it('shares its variables with the nodes that are started in the same shell', () => {
  const names = [...Object.values(variables), 'RAFTDB_LOCK', 'RAFTDB_FENCE'];
  const environment = Object.fromEntries(names.map((name) => [name, 'x']));
  expect(loadSettings(['-id', 'a', folder], environment)).toMatchObject({ kind: 'run', notes: [] });
});

it('replaces no member through that member', async () => {
  const run = await raftctl(['member', 'replace', 'node02', '--endpoints', cluster.node('node02').url]);
  expect(run).toMatchObject({ code: 4, errors: expect.stringContaining('Stop it, or name another node') });
});

it('says for whom a node waits that founds a cluster', async () => {
  const [http, raft] = await freePorts(2);
  const addresses = { http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder, id: 'early' };
  const node = new NodeProcess(addresses, ['-bootstrap-expect', '3', '-join', addresses.http]);
  node.start();
  try {
    await node.until(async () => (await node.json('/cluster/founding')).status === 200, 'waiting');
    expect(await raftctl(['status', '--endpoints', node.url])).toMatchObject({
      code: 1,
      out: expect.stringMatching(
        /^early is waiting to bootstrap a cluster of 3 nodes\..*: start the others\. .*check DNS.*\n$/,
      ),
    });
    expect((await raftctl(['status', '--node', '--endpoints', node.url])).out).toMatch(/^early +\S+ +joining /m);
  } finally {
    await node.stop('SIGKILL');
  }
});

it('says how the cluster is when a node is lost, and when a majority is', async () => {
  const [first, second, third] = cluster.nodes;
  await third?.stop('SIGKILL');
  const degraded = async (): Promise<Run> => raftctl(['status']);
  let run = await degraded();
  while (!run.out.includes('MEMBER_MISSING')) {
    run = await degraded();
  }
  expect(run).toMatchObject({ code: 1, out: expect.stringMatching(/needs attention.*\nMEMBER_MISSING: /) });
  expect(await raftctl(['put', 'a', '1'])).toMatchObject({ code: 0 });
  await second?.stop('SIGKILL');
  const refused = await raftctl(['put', 'a', '1', '--endpoints', first?.url ?? '', '--timeout', '12s']);
  expect(refused.errors).toMatch(/`raftctl status` shows the cause/);
  expect([5, 6]).toContain(refused.code);
  const alone = ['--endpoints', first?.url ?? ''];
  expect((await raftctl(['status', ...alone])).out).toMatch(
    /QUORUM_LOST: .*DNS names and the network first.*see `raftctl recovery`/,
  );
  expect(await raftctl(['recovery', ...alone])).toMatchObject({
    code: 0,
    out: expect.stringMatching(/raftd recover --keep node01=.*^node03 +absent /ms),
  });
  expect(await raftctl(['backup', 'stale.backup', '--level', 'stale', ...alone])).toMatchObject({ code: 0 });
  second?.start();
  third?.start();
  expect(await raftctl(['status', '--wait', '30s'])).toMatchObject({ code: 0 });
});

it('completes commands, flags and keys', async () => {
  const after = async (...words: readonly string[]): Promise<readonly string[]> =>
    (await raftctl(['complete', '--', ...words])).out.trimEnd().split('\n');
  expect(await after('member', 're')).toEqual(['remove', 'replace']);
  expect(await after('get', '--l')).toEqual(['--level']);
  expect(await after('lock', 'a', '--', '')).toEqual(['']);
  await raftctl(['put', 'completed/$(a) b', '1']);
  expect(await after('get', 'completed/')).toEqual(['completed/$(a) b']);
  expect(await after('put', '--file', '')).toEqual(['']);
  const own = `raftctl() { '${process.execPath}' '${program}' "$@"; }`;
  const typed = `COMP_WORDS=(raftctl get completed/) COMP_CWORD=2`;
  const bash = `${own}\neval "$(raftctl completion bash)"\n${typed}\n_raftctl; echo "\${COMPREPLY[@]}"`;
  const run = await raftctl(['lock', 'locks/shell', '--', 'bash', '-c', bash]);
  expect(run).toEqual(ok('completed/\\$\\(a\\)\\ b\n'));
});

it.each(['bash', 'zsh', 'fish'])('has a completion for %s', async (shell) => {
  expect((await raftctl(['completion', shell])).out).toContain('raftctl complete --');
});
