import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { at } from '../../../src/shared/lib/assert.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { commandsOf } from '../../support/documented-commands.js';
import { itWith } from '../../support/optional.js';

it('every shell takes the commands of the README and the HTTP reference as they are', () => {
  const pages = ['api', 'retries', 'schemas', 'transactions'].map((name) => `docs/reference/${name}.md`);
  const commands = ['README.md', ...pages].flatMap((page) => commandsOf(page));
  expect(commands.length).toBeGreaterThan(10);
  // zsh looks for files by these, and takes no comments at its prompt.
  const unquoted = commands.map((each) => each.replace(/'[^']*'|"[^"]*"/g, ''));
  expect(unquoted.filter((each) => /[?*[\]#]/.test(each))).toEqual([]);
});

itWith('curl')('the quick start writes at one node and reads at another, and a file comes back unchanged', async () => {
  const cluster = await ProcessCluster.start(3);
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-readme-'));
  const run = async (commands: string): Promise<string> => {
    const script = commands.replace(/localhost:809(\d)/g, (_, number: string) => cluster.node(`node0${number}`).url);
    return (await promisify(execFile)('sh', ['-ec', script], { cwd: folder })).stdout;
  };
  try {
    expect(await run(at(commandsOf('README.md', 'Quick start'), 1))).toBe('{"revision":1}\n{"foo":"bar"}\n');
    expect(await run(at(commandsOf('docs/reference/api.md', 'Text and files'), 0))).toBe('{"revision":2}\npool: 10\n');
  } finally {
    await cluster.destroy();
    rmSync(folder, { recursive: true });
  }
});
