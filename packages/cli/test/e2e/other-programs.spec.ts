import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { until } from '../../../../test/support/eventually.js';
import { checkCapability, describeIf, mayRun } from '../../../../test/support/optional.js';
import { endOf, program, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

const children: ChildProcess[] = [];
let cluster: ProcessCluster;
let folder: string;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1, quickBootstrap);
});

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'raftctl-programs-'));
});

afterEach(() => {
  children.splice(0).forEach((child) => child.kill('SIGKILL'));
  fs.rmSync(folder, { recursive: true });
});

afterAll(() => cluster.destroy());

function start(words: string, script?: string) {
  const args = [...words.split(' '), ...(script === undefined ? [] : ['--', 'sh', '-c', script])];
  const child = startIn(folder, args, { RAFTDB_ENDPOINTS: cluster.node('node01').url });
  children.push(child);
  return child;
}

function raftctl(words: string, script?: string): Promise<Run> {
  return endOf(start(words, script));
}

async function put(key: string, body: string | Uint8Array): Promise<void> {
  expect(await cluster.node('node01').json(`/key/${key}`, { method: 'PUT', body })).toMatchObject({ status: 200 });
}

const path = (name: string): string => join(folder, name);
const read = (name: string): string => (fs.existsSync(path(name)) ? fs.readFileSync(path(name), 'utf8') : '');
const modeOf = (name: string): string => (fs.statSync(path(name)).mode & 0o777).toString(8);

it.each(['lock empty', 'config sync empty --out file --once', 'config exec empty --env-prefix A'])(
  '%s reports an empty command as wrong use',
  async (words) => {
    await put('empty', '{}');
    expect(await raftctl(`${words} -- `)).toMatchObject({
      code: 2,
      errors: expect.stringContaining('cannot be empty'),
    });
  },
);

describe('config sync', () => {
  it('waits for the key, reloads only for a new content, and keeps the file of a deleted key', async () => {
    const child = start('config sync site --out site.conf', 'cat site.conf >> reloads');
    let notes = '';
    child.stderr.on('data', (chunk: Buffer) => (notes += String(chunk)));
    await until(() => notes.includes('site.conf stays as it is'));
    expect(fs.readdirSync(folder)).toEqual([]);
    await put('site', '"one $(id)\\n"');
    await until(() => read('reloads') === 'one $(id)\n');
    await put('site', '"one $(id)\\n"');
    await put('site2', '"another key"');
    await raftctl('del site');
    await until(() => notes.includes('Wrote site.conf') && notes.endsWith('until the key is written.\n'));
    expect(read('site.conf')).toBe('one $(id)\n');
    await put('site', '{"n": 12345678901234567890}');
    await until(() => read('reloads').endsWith('}'));
    expect(read('reloads')).toBe('one $(id)\n{"n": 12345678901234567890}');
  });

  it('retries a command that fails, and passes SIGTERM on to it', async () => {
    await put('retried', '1');
    const script = 'test -e failed || { touch failed; exit 9; }; trap "touch stopped; exit" TERM; touch running; ';
    const child = start('config sync retried --out file', `${script}for i in $(seq 900); do sleep 0.1; done`);
    const run = endOf(child);
    await until(() => fs.existsSync(path('running')));
    child.kill('SIGTERM');
    const { code, errors } = await run;
    expect(code).toBe(143);
    // The shell reports it if the signal has caught its `sleep`.
    expect(errors).toMatch(/^Wrote file from revision \d+\.\nsh exited with 9\. Retrying in 1s\.\n(Terminated.*\n)?$/);
    expect(fs.existsSync(path('stopped'))).toBe(true);
  });

  it('restores a deleted file at the next write, although nobody reads its output', async () => {
    await put('restored', '"same"');
    const child = start('config sync restored --out file', 'cat file >> reloads');
    child.stdout.destroy();
    child.stderr.destroy();
    await until(() => read('reloads') === 'same');
    fs.rmSync(path('file'));
    await put('restored', '"same"');
    await until(() => read('reloads') === 'samesame');
  });

  // `endOf` waits for the output pipes to close, and `sleep` has inherited them.
  it('kills the children of a command that hangs', async () => {
    await put('hanging', '1');
    const run = await raftctl('config sync hanging --out file --once --kill-after 1s', 'sleep 300; true');
    expect(run).toMatchObject({ code: 1, errors: expect.stringContaining('ran longer than --kill-after') });
  });

  it('terminates the children of the command at a signal, also with --once', async () => {
    await put('hanging', '1');
    const child = start('config sync hanging --out file --once', 'sleep 300 & touch running; wait');
    const run = endOf(child);
    await until(() => fs.existsSync(path('running')));
    child.kill('SIGTERM');
    expect(await run).toMatchObject({ code: 143 });
  });

  it('creates the missing target of a link', async () => {
    await put('linked', '"text"');
    fs.mkdirSync(path('links'));
    fs.symlinkSync('../target', path('links/link'));
    await raftctl('config sync linked --out links/link --once');
    expect([read('target'), fs.readlinkSync(path('links/link'))]).toEqual(['text', '../target']);
  });

  describeIf(checkCapability('changing the owner of a file', process.getuid?.() === 0))('as root', () => {
    it('keeps the owner and the group of the file', async () => {
      await put('owned', '"new"');
      fs.writeFileSync(path('file'), 'old');
      fs.chownSync(path('file'), 1234, 5678);
      await raftctl('config sync owned --out file --once');
      expect([read('file'), fs.statSync(path('file'))]).toMatchObject(['new', { uid: 1234, gid: 5678 }]);
    });
  });

  it('lets a command finish under a --kill-after that is longer than a timer can be', async () => {
    await put('patient', '1');
    const run = await raftctl('config sync patient --out file --once --kill-after 30d', 'sleep 0.2');
    expect(run).toMatchObject({ code: 0 });
  });

  it('replaces the target of a link with a new file, and keeps its mode unless one is given', async () => {
    const bytes = Uint8Array.of(0xff, 0, 0xfe);
    await put('bytes?raw=true', bytes);
    fs.writeFileSync(path('target'), 'old');
    fs.chmodSync(path('target'), 0o664);
    fs.symlinkSync('target', path('link'));
    fs.linkSync(path('target'), path('opened-before'));
    await raftctl('config sync bytes --out link --once');
    expect([...fs.readFileSync(path('target'))]).toEqual([...bytes]);
    expect([read('opened-before'), modeOf('target')]).toEqual(['old', '664']);
    expect(await raftctl('config sync bytes --out link --once', 'echo reloaded')).toMatchObject({ out: 'reloaded\n' });
    await raftctl('config sync bytes --out link --once --mode 0640');
    await raftctl('config sync bytes --out new --once');
    expect([modeOf('target'), modeOf('new')]).toEqual(['640', '600']);
    expect(fs.readdirSync(folder)).toEqual(['link', 'new', 'opened-before', 'target']);
  });

  it.each([
    ['present --out missing/file', 1, 'missing/file cannot be written'],
    ['absent --out missing/file', 1, 'missing/file cannot be written'],
    ['present --out .', 2, 'must name a regular file'],
    ['present --out file -- no-such-program', 1, 'no-such-program cannot be run'],
    ['present --out file true', 2, 'Put -- before the command'],
    ['present --out file --mode 999', 2, 'three octal digits'],
    ['present --out file -- ./file/x', 1, './file/x cannot be run'],
    ['present --out file --check no-such-program', 1, 'no-such-program cannot be run'],
    ['absent --out file --once', 3, 'There is no key'],
  ])('ends at a mistake: %s', async (words, code, message) => {
    await put('present', '1');
    expect(await raftctl(`config sync ${words}`)).toMatchObject({ code, errors: expect.stringContaining(message) });
  });
});

describe('a file that cannot be replaced as it is', () => {
  function runUnder([wrapper = '', ...args]: readonly string[], words: string): Promise<Run> {
    const env = { PATH: process.env.PATH, HOME: folder, RAFTDB_ENDPOINTS: cluster.node('node01').url };
    return endOf(spawn(wrapper, [...args, process.execPath, program, ...words.split(' ')], { cwd: folder, env }));
  }

  beforeEach(async () => {
    await put('kept', '"new"');
    fs.writeFileSync(path('file'), 'old');
  });

  const withoutChown = ['--bounding-set=-chown', '--inh-caps=-chown', '--clear-groups'];
  describeIf(mayRun('setpriv', [...withoutChown, 'true']))('for lack of permission', () => {
    it.each([
      [0, '664', '', '644', /group 5678, so its mode becomes 644/],
      [0, '600', ' --mode 640', '640', /--mode now applies to group/],
      [1234, '600', ' --mode 600', '600', /cannot keep its owner 1234/],
      [1234, '644', '', '644', /^Wrote.*\n$/],
    ])('with owner %i and mode %s%s gets mode %s', async (uid, before, flags, after, notes) => {
      fs.chownSync(path('file'), uid, 5678);
      fs.chmodSync(path('file'), before);
      const run = await runUnder(['setpriv', ...withoutChown], `config sync kept --out file --once${flags}`);
      expect(run).toMatchObject({ code: 0, errors: expect.stringMatching(notes) });
      expect([read('file'), modeOf('file')]).toEqual(['new', after]);
    });

    it.each([
      [0, '640', /group 5678.*pass --mode/],
      [0, '604', /group 5678.*pass --mode/],
      [1234, '600', /owner 1234.*pass --mode/],
    ])('with owner %i and mode %s stays, because its readers would be locked out', async (uid, mode, reason) => {
      fs.chownSync(path('file'), uid, 5678);
      fs.chmodSync(path('file'), mode);
      const run = await runUnder(['setpriv', ...withoutChown], 'config sync kept --out file --once');
      expect(run).toMatchObject({ code: 1, errors: expect.stringMatching(reason) });
      expect([read('file'), modeOf('file'), fs.readdirSync(folder)]).toEqual(['old', mode, ['file']]);
    });
  });

  describeIf(mayRun('unshare', ['--mount', 'true']))('because it is mounted', () => {
    it.each(['config sync kept --out file', 'backup file --force'])('makes %s name the remedy', async (words) => {
      const run = await runUnder(
        ['unshare', '--mount', 'sh', '-c', 'mount --bind file file && exec "$@"', 'sh'],
        words,
      );
      expect(run).toMatchObject({ code: 1, errors: expect.stringContaining('Mount its directory') });
      expect([read('file'), fs.readdirSync(folder)]).toEqual(['old', ['file']]);
    });
  });
});

describe('config sync --check', () => {
  const sync = 'config sync checked --out etc/a.conf --check ./check';
  const files = (): string[] => fs.readdirSync(path('etc'));

  function checkWith(script: string): void {
    fs.writeFileSync(path('check'), `#!/bin/sh\n${script}`, { mode: 0o700 });
  }

  /** @returns A function that waits for a text on standard error. */
  function follow(script: string, flags = '') {
    let notes = '';
    start(sync + flags, script).stderr.on('data', (chunk: Buffer) => (notes += String(chunk)));
    return (text: string | RegExp) =>
      until(() => (typeof text === 'string' ? notes.includes(text) : text.test(notes)), String(text));
  }

  beforeEach(async () => {
    fs.mkdirSync(path('etc'));
    checkWith('cat "$1" >> checks; ! grep bad "$1"');
    await put('checked', '"bad"');
  });

  it('neither writes nor reloads a rejected value, and accepts the next', async () => {
    const says = follow('cat etc/a.conf >> reloads');
    await says('./check exited with 1. etc/a.conf was not created. Retrying');
    // Each retry has a candidate for a moment.
    await until(() => files().length === 0);
    expect(fs.existsSync(path('reloads'))).toBe(false);
    await put('checked', '1');
    await until(() => read('reloads') === '1');
    await put('checked', '"bad"');
    await says('etc/a.conf stays as it is');
    await until(() => files().length === 1);
    expect(read('etc/a.conf')).toBe('1');
    await put('checked', '1');
    await says('already has its content');
    await put('checked', '2');
    await until(() => read('reloads') === '12');
  });

  it.each(['old', 'bad'])('exits with 4 under --once, and keeps a file with the content %s', async (content) => {
    fs.writeFileSync(path('etc/a.conf'), content);
    expect(await raftctl(`${sync} --once`, 'echo reloaded')).toEqual({
      code: 4,
      out: '',
      errors: expect.stringMatching(/^bad\n.*failed the check/),
    });
    expect([files(), read('etc/a.conf')]).toEqual([['a.conf'], content]);
  });

  it('passes a hidden file in the same directory, with the final extension and mode', async () => {
    checkWith('cd / && ls -l "$1"');
    const { errors } = await raftctl(`${sync} --once --mode 640`);
    expect(errors).toMatch(/^-rw-r-----.*\/etc\/\.\w+\.a\.conf\nWrote/);
  });

  it('hides what the check prints about a concealed value', async () => {
    fs.writeFileSync(path('schema.yaml'), 'writeOnly: true');
    await raftctl('schema set secret schema.yaml');
    await put('secret', '"bad"');
    const { out, errors } = await raftctl('config sync secret --out file --once --check ./check');
    expect(errors).toContain('Its output is not shown');
    expect(out + errors).not.toContain('bad');
  });

  it('checks a value that arrives during a check, and still retries the command for the accepted one', async () => {
    checkWith('cat "$1" >> checks; while [ -e hold ]; do sleep 0.05; done; ! grep bad "$1"');
    fs.writeFileSync(path('hold'), '');
    await put('checked', '1');
    const says = follow('test -e ready && cat etc/a.conf >> reloads');
    await until(() => read('checks') === '1');
    await put('checked', '"bad"');
    fs.rmSync(path('hold'));
    await says('stays as it is.\nsh exited with 1. Retrying');
    fs.writeFileSync(path('ready'), '');
    await until(() => read('reloads') === '1');
    expect(read('checks')).toMatch(/^1+(bad)+$/);
  });

  it('installs a rejected value once its check passes', async () => {
    checkWith('test -e failed || { touch failed; exit 1; }');
    follow('cat etc/a.conf >> reloads');
    await until(() => read('reloads') === 'bad');
  });

  it('drops a rejected value when its key is deleted, and still retries the command', async () => {
    checkWith('test -e ready || ! grep bad "$1"');
    await put('checked', '1');
    const says = follow('test -e ready && cat etc/a.conf >> reloads');
    await says('Wrote');
    await put('checked', '"bad"');
    await says('failed the check');
    await cluster.node('node01').json('/key/checked', { method: 'DELETE' });
    // A check that was running at the deletion has ended by then.
    await says(/There is no key.*sh exited/s);
    fs.writeFileSync(path('ready'), '');
    await until(() => read('reloads') !== '');
    expect(read('reloads')).toBe('1');
  });

  it('retries a check that hangs', async () => {
    checkWith('while [ -e hold ]; do sleep 0.05; done');
    fs.writeFileSync(path('hold'), '');
    await follow('true', ' --kill-after 1s')('longer than --kill-after. Retrying');
    expect(read('etc/a.conf')).toBe('');
    fs.rmSync(path('hold'));
    await until(() => read('etc/a.conf') === 'bad');
  });

  // `endOf` waits for `sleep`, which has inherited standard error.
  it('leaves neither a candidate nor a process after a signal', async () => {
    checkWith('trap "" TERM; sleep 300 & touch running; wait');
    const child = start(sync);
    const run = endOf(child);
    await until(() => fs.existsSync(path('running')));
    child.kill('SIGTERM');
    expect([await run, files()]).toEqual([{ code: 143, out: '', errors: '' }, []]);
  });
});

describe('config exec', () => {
  it('passes values without a shell, and exits with the code of the command', async () => {
    const text = `$(touch injected) \`touch injected\`; 'a' "b"\nc`;
    await put('env', JSON.stringify({ TEXT: text, NODE_OPTIONS: 'x' }));
    const run = await raftctl('config exec env --env-prefix APP_', 'printf %s "$APP_TEXT$NODE_OPTIONS"; exit 42');
    expect(run).toEqual({ code: 42, out: text, errors: '' });
    expect(fs.readdirSync(folder)).toEqual([]);
  });

  it('takes --names more than once', async () => {
    await put('env', '{"A": 1, "B": 2, "C": 3}');
    expect(await raftctl('config exec env --names A --names B', 'echo $A$B$C')).toMatchObject({ out: '12\n' });
  });

  it('explains that a quoted command line is not split', async () => {
    await put('env', '{}');
    const child = startIn(folder, ['config', 'exec', 'env', '--env-prefix', 'A', '--', 'echo hello'], {
      RAFTDB_ENDPOINTS: cluster.node('node01').url,
    });
    expect(await endOf(child)).toMatchObject({ code: 1, errors: expect.stringContaining('No shell is used') });
  });

  it('passes signals on, and reports the one that ends the command', async () => {
    await put('env', '{}');
    const traps = ['HUP', 'INT', 'USR1'].map((name) => `trap "echo ${name}" ${name}`).join('; ');
    const child = start('config exec env --env-prefix A', `${traps}; echo; for i in $(seq 900); do sleep 0.1; done`);
    await once(child.stdout, 'data');
    for (const name of ['HUP', 'INT', 'USR1'] as const) {
      child.kill(`SIG${name}`);
      expect(String(await once(child.stdout, 'data'))).toBe(`${name}\n`);
    }
    child.kill('SIGTERM');
    expect(await once(child, 'exit')).toEqual([143, null]);
  });

  it('passes on a signal that arrives while it starts the command', async () => {
    await put('env', '{}');
    fs.writeFileSync(
      path('signal-at-spawn.cjs'),
      `require('diagnostics_channel').subscribe('child_process', () => process.kill(process.pid, 'SIGTERM'));`,
    );
    const child = startIn(folder, 'config exec env --env-prefix A -- sleep 90'.split(' '), {
      RAFTDB_ENDPOINTS: cluster.node('node01').url,
      NODE_OPTIONS: '--require ./signal-at-spawn.cjs',
    });
    expect(await once(child, 'exit')).toEqual([143, null]);
  });

  it('does not start the command without its document', async () => {
    await put('large', JSON.stringify({ TEXT: 'x'.repeat(1_000_000) }));
    expect(await raftctl('config exec absent --names A', 'echo started')).toMatchObject({ code: 3, out: '' });
    expect(await raftctl('config exec large --names TEXT', 'echo started')).toMatchObject({
      code: 4,
      errors: expect.stringContaining('too large'),
    });
  });
});
