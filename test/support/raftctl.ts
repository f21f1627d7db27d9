import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';

export const program = resolve('packages/cli/dist/raftctl.js');

export type Environment = Readonly<Record<string, string>>;

export interface Run {
  readonly code: number | null;
  readonly out: string;
  readonly errors: string;
}

/** Starts the built program with `folder` as its home and working directory. It inherits no settings or credentials. */
export function startIn(folder: string, args: readonly string[], env: Environment): ChildProcessWithoutNullStreams {
  return spawn(process.execPath, [program, ...args], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, ...env, AWS_EC2_METADATA_DISABLED: 'true' },
  });
}

export async function endOf(child: ChildProcessWithoutNullStreams): Promise<Run> {
  const ended = new Promise<number | null>((done) => {
    child.once('close', done);
  });
  const [out, errors, code] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
  return { code, out, errors };
}

/** Runs the work with the address of a mock server. */
export async function withServer(respond: RequestListener, work: (endpoint: string) => Promise<void>): Promise<void> {
  const server = createServer(respond).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    await work(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}
