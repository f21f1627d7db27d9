import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { processGroupOf, textOf } from '../processes.js';

const CGROUP_ROOT = '/sys/fs/cgroup';

/** Time for killed processes to leave a group, in milliseconds. */
const EMPTY_TIMEOUT_MS = 5000;

/** A cgroup with a memory limit and no swap, as a container has. */
export class MemoryGroup {
  constructor(
    private readonly folder: string,
    readonly version: 1 | 2,
  ) {}

  /** Runs Node.js inside the group from its first instruction on, so that it sees the limit. */
  get launcher(): string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.folder, 'cgroup.procs'), process.execPath];
  }

  /** Processes that the kernel has killed for lack of memory. */
  get kills(): number {
    return this.read(this.version === 1 ? 'memory.oom_control' : 'memory.events', /^oom_kill (\d+)/m);
  }

  /** Kernel buffers of the group's sockets. Only version 2 counts them against the limit. */
  get socketBytes(): number {
    return this.version === 1
      ? this.read('memory.kmem.tcp.usage_in_bytes', /(\d+)/)
      : this.read('memory.stat', /^sock (\d+)/m);
  }

  limit(bytes: number): void {
    writeFileSync(join(this.folder, this.version === 1 ? 'memory.limit_in_bytes' : 'memory.max'), String(bytes));
    // Version 1 measures sockets only once they have a limit of their own.
    const optional = { 'memsw.limit_in_bytes': bytes, 'kmem.tcp.limit_in_bytes': 4 * bytes, 'swap.max': 0 };
    for (const [name, value] of Object.entries(optional)) {
      if (existsSync(join(this.folder, `memory.${name}`))) {
        writeFileSync(join(this.folder, `memory.${name}`), String(value));
      }
    }
  }

  private read(file: string, pattern: RegExp): number {
    return Number(pattern.exec(textOf(join(this.folder, file)))?.[1] ?? 0);
  }
}

/**
 * Creates groups below the one of this process, whose own limits therefore still apply. They are removed when it exits.
 *
 * @throws Error where the system has no cgroups, or this user may not create any.
 */
export function createMemoryGroups(count: number, bytes: number): MemoryGroup[] {
  const { folder: parent, version } = ownGroup(readFileSync('/proc/self/cgroup', 'utf8'));
  if (version === 2 && !readFileSync(join(parent, 'cgroup.subtree_control'), 'utf8').includes('memory')) {
    delegateMemory(parent);
  }
  return Array.from({ length: count }, (_, place) => {
    const folder = join(parent, `raftdb-bench-${process.pid}-${place}`);
    mkdirSync(folder);
    undoAtExit(() => {
      removeGroup(folder);
    });
    const group = new MemoryGroup(folder, version);
    group.limit(bytes);
    return group;
  });
}

/** The memory cgroup that the text of /proc/self/cgroup names. */
export function ownGroup(text: string): { readonly folder: string; readonly version: 1 | 2 } {
  const path = /^\d+:memory:(.*)$/m.exec(text)?.[1];
  return path === undefined
    ? { folder: join(CGROUP_ROOT, /^0::(.*)$/m.exec(text)?.[1] ?? ''), version: 2 }
    : { folder: join(CGROUP_ROOT, 'memory', path), version: 1 };
}

/** In version 2 only a group without processes can limit its children, so this command moves into a child too. */
function delegateMemory(parent: string): void {
  if (pidsIn(parent).some((pid) => processGroupOf(pid) !== processGroupOf(process.pid))) {
    throw new Error('other programs share this cgroup; run the command by systemd-run --user --scope -p Delegate=yes');
  }
  const own = join(parent, `raftdb-bench-${process.pid}`);
  mkdirSync(own);
  undoAtExit(() => {
    writeFileSync(join(parent, 'cgroup.subtree_control'), '-memory');
    moveAll({ from: own, to: parent });
    rmdirSync(own);
  });
  moveAll({ from: parent, to: own });
  writeFileSync(join(parent, 'cgroup.subtree_control'), '+memory');
}

function moveAll({ from, to }: { readonly from: string; readonly to: string }): void {
  for (const pid of pidsIn(from)) {
    writeFileSync(join(to, 'cgroup.procs'), String(pid));
  }
}

/** Only nodes that this process started are in the group. They still run if it was interrupted. */
function removeGroup(folder: string): void {
  pidsIn(folder).forEach((pid) => process.kill(pid, 'SIGKILL'));
  const deadlineMs = performance.now() + EMPTY_TIMEOUT_MS;
  while (pidsIn(folder).length > 0 && performance.now() < deadlineMs) {
    // Nothing asynchronous runs during an exit.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  }
  rmdirSync(folder);
}

/** Steps are undone in reverse order. */
function undoAtExit(undo: () => void): void {
  process.prependOnceListener('exit', () => {
    try {
      undo();
    } catch (error) {
      console.error(`A cgroup is left behind: ${String(error)}`);
    }
  });
}

function pidsIn(folder: string): number[] {
  const lines = textOf(join(folder, 'cgroup.procs')).split('\n');
  return lines.map(Number).filter((pid) => pid > 0);
}
