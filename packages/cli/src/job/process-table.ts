import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  /** The process group outside Linux, where `ps` has no portable column for the session. */
  readonly session: number;
  /** In a unit of the system. Tells a process from a later one with the same pid. */
  readonly startTime: number;
}

/** The live processes of this machine, without zombies. Empty on Windows. */
export function listProcesses(platform: NodeJS.Platform = process.platform): ProcessEntry[] {
  if (platform === 'win32') {
    return [];
  }
  return platform === 'linux' ? listFromProc() : listFromPs();
}

/** The `NAME=value` entries that a process was started with. Known only on Linux, for processes of the same user. */
export function environmentOf(pid: number): string[] {
  return readProc(pid, 'environ').split('\0');
}

export function hasVariable(pid: number, name: string): boolean {
  return environmentOf(pid).some((entry) => entry.startsWith(`${name}=`));
}

/** @see proc_pid_stat(5), whose field numbers are used here. */
function listFromProc(): ProcessEntry[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    const stat = readProc(pid, 'stat');
    // The name of the program may contain spaces and parentheses.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const field = (position: number): number => Number(fields[position - 3]);
    // A process also shows as a zombie when only its main thread has exited.
    const isDead = stat === '' || (fields[0] === 'Z' && field(20) <= 1);
    return isDead ? [] : [{ pid, parent: field(4), session: field(6), startTime: field(22) }];
  });
}

function listFromPs(): ProcessEntry[] {
  const columns = ['pid', 'ppid', 'pgid', 'stat', 'lstart'].flatMap((name) => ['-o', `${name}=`]);
  const { stdout, error } = spawnSync('/bin/ps', ['-A', ...columns], { encoding: 'utf8', env: { LC_ALL: 'C' } });
  return (error === undefined ? stdout.split('\n') : []).flatMap((line) => {
    const [pid, parent, group, state = 'Z', ...start] = line.trim().split(/\s+/);
    const startTime = Date.parse(start.join(' '));
    return state.startsWith('Z')
      ? []
      : [{ pid: Number(pid), parent: Number(parent), session: Number(group), startTime }];
  });
}

/** Empty if the process has exited, or may not be inspected. */
function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1');
  } catch {
    return '';
  }
}
