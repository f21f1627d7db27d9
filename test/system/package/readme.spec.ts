import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mainFile } from '../../support/cluster/build.js';
import { environmentWithoutSettings } from '../../support/cluster/launched-node.js';
import { untilReady } from '../../support/cluster/until-ready.js';
import { blocksOf, commandsOf } from '../../support/documented-commands.js';
import { Hosts, hostsEnvironment } from '../../support/cluster/named-cluster.js';
import { itWith } from '../../support/optional.js';

const run = promisify(execFile);
const names = ['host-01', 'host-02', 'host-03'];
/** The ports of the page are given, so the network is one that no other process of these tests uses. */
const network = `127.${200 + ((process.pid >> 8) & 0x1f)}.${process.pid & 0xff}`;
const addressOf = (name: string): string => `${network}.${names.indexOf(name) + 1}`;

let folder: string;
let env: Readonly<Record<string, string | undefined>>;
const started: ChildProcess[] = [];

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-readme-'));
  const hosts = new Hosts(folder);
  hosts.set(Object.fromEntries(names.map((name) => [name, addressOf(name)])));
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'raftd'), `#!/bin/sh\nexec '${process.execPath}' '${mainFile}' "$@"\n`);
  writeFileSync(join(bin, 'hostname'), '#!/bin/sh\necho "$RAFTDB_ID"\n');
  ['raftd', 'hostname'].forEach((name) => {
    chmodSync(join(bin, name), 0o755);
  });
  env = { ...environmentWithoutSettings(), ...hostsEnvironment(hosts), PATH: `${bin}:${process.env.PATH ?? ''}` };
});

afterAll(async () => {
  const ended = started.map((child) => once(child, 'close'));
  started.forEach(({ pid }) => process.kill(-Number(pid), 'SIGKILL'));
  await Promise.all(ended);
  rmSync(folder, { recursive: true, force: true });
});

/** What the machine with this name has: its home, and addresses behind the names. */
function machine(name: string): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
  const home = join(folder, name);
  mkdirSync(home, { recursive: true });
  const resolve = names.map((each) => `resolve = "${each}:8091:${addressOf(each)}"`);
  const local = names.map((each, place) => `connect-to = "localhost:${8091 + place}:${addressOf(each)}:8091"`);
  writeFileSync(join(home, '.curlrc'), ['silent', 'noproxy = "*"', ...resolve, ...local, ''].join('\n'));
  return { cwd: home, env: { ...env, HOME: home, RAFTDB_ID: name } };
}

it.each(['README.md', 'docs/reference/api.md'])('%s: every shell takes the commands as they are', (file) => {
  const commands = commandsOf(file);
  expect(commands.length).toBeGreaterThan(3);
  // zsh looks for files by these, and takes no comments at its prompt.
  const unquoted = commands.map((each) => each.replace(/'[^']*'|"[^"]*"/g, ''));
  expect(unquoted.filter((each) => /[?*[\]#]/.test(each))).toEqual([]);
});

/** The second of these tests uses the cluster of the first. */
const itWithCurl = itWith('curl');

itWithCurl('README.md: three machines form a cluster by the same lines, and serve what it says', async () => {
  const [start = '', write = ''] = commandsOf('README.md', 'Three machines');
  for (const name of names) {
    started.push(spawn('sh', ['-c', start], { ...machine(name), detached: true, stdio: 'ignore' }));
  }
  await Promise.all(names.map(ready));
  const put = await run('sh', ['-c', write], machine('host-02'));
  expect(JSON.parse(put.stdout)).toEqual({ revision: 1 });

  const [, requests = ''] = commandsOf('README.md', 'Quick start');
  const lines = requests.split('\n');
  const answers: unknown[] = [];
  for (const line of lines) {
    answers.push(JSON.parse((await run('sh', ['-c', line], machine('host-01'))).stdout));
  }
  expect(answers).toEqual([{ revision: 2 }, { foo: 'bar' }]);

  const [storing = '', locking = ''] = commandsOf('README.md', 'With curl');
  const { stdout } = await run('sh', ['-c', locking], machine('host-01'));
  expect(stdout).toBe('{"revision":3}\n{"revision":5}\n{"revision":6}\n');

  const license = readFileSync('LICENSE', 'utf8');
  writeFileSync(join(machine('host-01').cwd, 'LICENSE'), license);
  expect((await run('sh', ['-c', storing], machine('host-01'))).stdout).toBe(`{"revision":7}\n${license}`);
  const [yaml = ''] = commandsOf('docs/reference/api.md', 'Text and files');
  expect((await run('sh', ['-c', yaml], machine('host-01'))).stdout).toBe('{"revision":8}\npool: 10\n');
});

itWithCurl('README.md: the programs write, watch and lock', async () => {
  const documented = 'localhost:8091,localhost:8092,localhost:8093';
  const real = names.map((name) => `${addressOf(name)}:8091`).join();
  const programs = blocksOf('README.md', { language: 'js', heading: 'From Node' }).map((code) => {
    expect(code).toContain(documented);
    return ['--input-type=module', '--eval', code.replace(documented, real).replace('5000', '50')];
  });
  const [write = [], watch = [], lock = []] = programs;
  expect((await run(process.execPath, write)).stdout).toBe('blue\n');
  expect((await run(process.execPath, lock)).stdout).toBe('working under the lock\n');

  const watcher = spawn(process.execPath, watch, { stdio: ['ignore', 'pipe', 'inherit'] });
  let shown = '';
  for await (const piece of watcher.stdout.setEncoding('utf8')) {
    shown += String(piece);
    if (shown.includes("'blue'") && shown.includes("'done'")) {
      break;
    }
  }
  watcher.kill();
  expect(shown).toContain("type: 'present'");
});

function ready(name: string): Promise<void> {
  return untilReady(`http://${addressOf(name)}:8091`);
}
