import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { NodeProcess } from '../../support/cluster/node-process.js';
import { temporaryFolder } from '../../support/temporary-folder.js';

let node: NodeProcess;

afterEach(() => node.stop('SIGKILL'));

it.each([
  ['--encryption-key-file', 'no key', 'line 1 is no key'],
  ['--root-token-file', '\n', 'it is empty'],
])('a wrong secret for %s in a named pipe ends the start with the cause', async (flag, text, cause) => {
  const folder = temporaryFolder();
  const pipe = join(folder, 'pipe');
  execFileSync('mkfifo', [pipe]);
  node = new NodeProcess({ id: 'n1', http: '127.0.0.1:1', raft: '127.0.0.1:2', folder });
  node.start(flag, pipe);
  await writeFile(pipe, text);

  expect(await node.exited()).toBe(2);
  expect(node.output).toContain(cause);
});
