import type { StdioOptions } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { exitOf, spawnCommand, untilSpawned } from './child.js';
import { findProcesses, markerPrefix } from './job-processes.js';
import type { JobProcesses } from './job-processes.js';
import { listProcesses } from './process-table.js';

/** A command and all the processes that it starts. */
export class Job {
  readonly processes: JobProcesses;
  /**
   * A session of its own is the surest way to find the processes of a job, but it has no `/dev/tty`, and Node cannot create a process
   * group without a session. So a job at a terminal stays in the group of raftctl.
   */
  readonly hasOwnSession: boolean = process.platform !== 'win32' && !hasTerminal();
  /** Of the command, as a shell reports it. Undefined until it has exited. */
  exitCode: number | undefined;
  private session: number | undefined;

  constructor(private readonly stdio: StdioOptions = 'inherit') {
    const self = listProcesses().find(({ pid }) => pid === process.pid);
    // The id is in the name, so that a job under nested locks has the marker of each.
    const marker = `${markerPrefix}${crypto.randomUUID().replaceAll('-', '')}`;
    this.processes = { marker, startTime: self?.startTime ?? 0, known: [] };
    this.session = self?.session;
  }

  /** @throws CommandFailure if the program cannot be run. */
  async start(command: readonly string[], variables: NodeJS.ProcessEnv, onExit: () => void): Promise<void> {
    const env = { ...process.env, ...variables, [this.processes.marker]: String(process.pid) };
    const child = spawnCommand(command, { stdio: this.stdio, env, detached: this.hasOwnSession });
    this.processes.command = child.pid;
    if (this.hasOwnSession) {
      this.session = child.pid;
      this.processes.session = child.pid;
    }
    void exitOf(child).then((exitCode) => {
      this.processes.command = undefined;
      this.exitCode = exitCode;
      onExit();
    });
    await untilSpawned(child);
  }

  /** The pids of its live processes. A daemon is a process that has left the session of the command. */
  running({ withDaemons }: { readonly withDaemons: boolean }): number[] {
    const search = (): number[] =>
      findProcesses(this.processes)
        .filter(({ session }) => withDaemons || session === this.session)
        .map(({ pid }) => pid);
    const pids = search();
    // One search misses the child of a process that forks and exits while the table is read.
    return pids.length > 0 ? pids : search();
  }
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  } catch {
    return false;
  }
}
