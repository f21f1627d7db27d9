import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { eventually } from '../../../../test/support/eventually.js';
import { freePorts } from '../../../../test/support/ports.js';
import { startIn } from '../../../../test/support/raftctl.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';

const example = fileURLToPath(new URL('../..', import.meta.url));
const running: ChildProcessWithoutNullStreams[] = [];

/** A Python program that can import the example's module, but no installed package. */
export class Python {
  readonly child: ChildProcessWithoutNullStreams;
  output = '';

  constructor(...args: readonly string[]) {
    this.child = spawn('python3', ['-B', '-S', ...args], {
      cwd: example,
      env: { PATH: process.env.PATH, HOME: process.env.HOME, PYTHONPATH: example },
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    }
    this.child.on('close', (status) => (this.output += `exit ${String(status)}\n`));
    running.push(this.child);
  }

  async says(text: string): Promise<void> {
    await eventually(() => this.output.includes(text), { failure: () => `no ${text} in: ${this.output}` });
  }
}

/** Starts `raftctl proxy`, and waits until it listens. */
export async function startProxy(
  ...flags: readonly string[]
): Promise<{ url: string; child: ChildProcessWithoutNullStreams }> {
  const url = `http://127.0.0.1:${String(await freePorts(1))}`;
  const child = startIn(temporaryFolder(), ['proxy', '--listen', url, ...flags], {});
  running.push(child);
  await once(child.stderr, 'data');
  return { url, child };
}

export function killPrograms(): void {
  running.splice(0).forEach((child) => child.kill('SIGKILL'));
}
