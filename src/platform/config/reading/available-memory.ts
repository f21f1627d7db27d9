import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';

/**
 * The memory that this process may use, in bytes: the lowest limit of its cgroup and their ancestors, else the machine's.
 *
 * `process.constrainedMemory()` ignores ancestors, such as a systemd slice, and takes a cgroup v1 reservation for a limit.
 *
 * @param root - The root of the file system.
 */
export function availableMemoryBytes(root = '/'): number {
  const limits = readOrEmpty(join(root, 'proc/self/cgroup'))
    .split('\n')
    .flatMap(limitFiles)
    .map((file) => Number(readOrEmpty(join(root, 'sys/fs/cgroup', file))))
    .filter((bytes) => bytes > 0);
  return Math.min(totalmem(), ...limits);
}

/** The limit files for a line of /proc/self/cgroup. A container sees its own cgroup at the mount point, whatever the line says. */
function limitFiles(line: string): string[] {
  const [, controllers, path = ''] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
  const names = path.split('/');
  const groups = names.map((_, depth) => join(...names.slice(0, depth + 1)));
  if (controllers === '') {
    return groups.flatMap((group) => [join(group, 'memory.max'), join(group, 'memory.high')]);
  }
  const hasMemory = controllers?.split(',').includes('memory') === true;
  return hasMemory ? groups.map((group) => join('memory', group, 'memory.limit_in_bytes')) : [];
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
