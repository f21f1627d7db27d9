import { readFileSync } from 'node:fs';

/** Files that a node may have open besides its connections to clients: data, peers, the log. */
const otherFiles = 64;

/**
 * How many client connections fit into the limit of open files. Node.js has already raised the soft limit to the hard
 * one.
 *
 * @param limits - `/proc/self/limits` of Linux; null where there is none.
 * @returns Infinity if that is not known.
 */
export function connectionsAllowed(limits: string | null): number {
  const [, files] = /^Max open files\s+(\d+)/m.exec(limits ?? '') ?? [];
  return files === undefined ? Infinity : Math.max(1, Number(files) - otherFiles);
}

export function readLimits(): string | null {
  try {
    return readFileSync('/proc/self/limits', 'utf8');
  } catch {
    return null;
  }
}
