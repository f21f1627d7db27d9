import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { availableMemoryBytes } from './available-memory.js';

test.each<[string, string, Record<string, string>, number]>([
  ['a v2 container', '0::/', { 'memory.max': '5000', 'memory.high': 'max' }, 5000],
  ['a v2 slice above the service', '0::/a/b', { 'a/memory.max': '4000', 'a/b/memory.max': 'max' }, 4000],
  ['v2 throttling', '0::/a', { 'a/memory.max': '4000', 'a/memory.high': '3000' }, 3000],
  ['a v1 container', '4:memory:/docker/1\n0::/', { 'memory/memory.limit_in_bytes': '6000' }, 6000],
  ['a v1 group with a colon', '4:cpu,memory:/a:b', { 'memory/a:b/memory.limit_in_bytes': '7000' }, 7000],
  ['v1 without a limit', '4:memory:/', { 'memory/memory.limit_in_bytes': '9223372036854771712' }, totalmem()],
  ['a machine without cgroups', '', {}, totalmem()],
])('the memory is found for %s', (_name, cgroup, limits, expected) => {
  const root = mkdtempSync(join(tmpdir(), 'raftdb-memory-'));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  };
  try {
    write('proc/self/cgroup', cgroup);
    for (const [path, text] of Object.entries(limits)) {
      write(`sys/fs/cgroup/${path}`, text);
    }
    expect(availableMemoryBytes(root)).toBe(expected);
  } finally {
    rmSync(root, { recursive: true });
  }
});
