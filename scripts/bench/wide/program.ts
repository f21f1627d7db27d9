import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endOf } from '../../../test/support/raftctl.js';
import { scratchFolder } from '../scratch-folder.js';
import { checked } from './job.js';
import type { Job } from './job.js';

const running = new Set<ChildProcessWithoutNullStreams>();
process.once('exit', () => {
  running.forEach((child) => child.kill('SIGKILL'));
});

/** A command-line program with a home of its own, which is also its working directory. It inherits no settings. */
export class Program {
  readonly home = scratchFolder('home-');

  /** @param words - Begin each of its command lines. */
  constructor(
    private readonly file: string,
    private readonly words: () => readonly string[],
  ) {}

  start(args: readonly string[]): ChildProcessWithoutNullStreams {
    const { home } = this;
    const folders = { HOME: home, XDG_CACHE_HOME: join(home, 'cache'), XDG_CONFIG_HOME: join(home, 'config') };
    const child = spawn(this.file, [...this.words(), ...args], {
      cwd: home,
      env: { PATH: process.env.PATH, ...folders },
    });
    running.add(child);
    // The exit code says why a program did not read its input.
    child.stdin.on('error', () => undefined);
    return child.once('close', () => running.delete(child));
  }

  /** @returns What it printed. @throws Unless it exits with 0. */
  async run(args: readonly string[], input = ''): Promise<string> {
    const child = this.start(args);
    child.stdin.end(input);
    const [{ code, out, errors }] = await Promise.all([endOf(child), once(child, 'spawn')]);
    assert.equal(code, 0, `${args[0]} exited with ${code}: ${errors}`);
    return out;
  }

  /** A job whose output must contain `text` exactly `count` times. */
  prints(args: readonly string[], text: string, count = 1): Job {
    return checked(
      () => this.run(args),
      (out) => {
        assert.equal(out.split(text).length - 1, count, `${args[0]} printed: ${out.slice(0, 100)}`);
      },
    );
  }

  /** A job that ends the program once it has printed `text` `count` times. */
  streams(args: readonly string[], text: string, count: number): Job {
    const run = async (): Promise<number> => {
      const child = this.start(args);
      let [seen, rest] = [0, ''];
      for await (const chunk of child.stdout.setEncoding('utf8') as AsyncIterable<string>) {
        const parts = (rest + chunk).split(text);
        [seen, rest] = [seen + parts.length - 1, parts.at(-1) ?? ''];
        if (seen >= count) {
          break;
        }
      }
      child.kill('SIGKILL');
      return seen;
    };
    return checked(run, (seen) => {
      assert.equal(seen, count);
    });
  }

  writeJson(file: string, contents: unknown): void {
    writeFileSync(join(this.home, file), JSON.stringify(contents));
  }
}
