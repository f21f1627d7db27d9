import type { ConsoleLogger } from '@nestjs/common';
import { nameResolver } from '../../shared/io/name-resolver.js';
import { FileQueue } from '../../shared/io/file-queue.js';

/** Ends the process even if a file or a DNS lookup hangs. `process.exit` alone waits for every thread that is in a system call. */
export function exitProcess(code: number, logger: ConsoleLogger): void {
  // Windows has no `execve`. A lookup times out in the end, so it is not worth losing the exit code.
  const names = process.execve === undefined ? [] : nameResolver.stalledNames();
  const blockers = [...FileQueue.blockedPaths, ...names.map((name) => `the lookup of ${name}`)];
  if (blockers.length > 0) {
    logger.warn(`the process ends without waiting for ${blockers.join(', ')}`, 'Node');
    // This is the last listener, so the log is written first.
    process.once('exit', () => {
      abandonThreads(code);
    });
  }
  process.exit(code);
}

/** Replacing the program keeps the exit code, and works for the first process of a container, which cannot kill itself. */
function abandonThreads(code: number): void {
  const { execPath, env, pid } = process;
  try {
    process.execve?.(execPath, [execPath, '-e', `process.exit(${code})`], {
      ...env,
      NODE_OPTIONS: '',
    });
  } finally {
    process.kill(pid, 'SIGKILL');
  }
}
