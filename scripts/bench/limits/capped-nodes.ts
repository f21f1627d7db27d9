import type { RaftdbCluster } from '../systems/raftdb.js';
import { createMemoryGroups } from './memory-groups.js';
import type { MemoryGroup } from './memory-groups.js';

/** The default of `heapPercent` in the chart. */
const HEAP_PART = 0.7;

/** A full store takes long to load or to copy. */
const READY_TIMEOUT_MS = 180_000;

export interface MemoryCap {
  readonly 'memory-mib': number;
  readonly 'no-cgroups': boolean;
}

interface CappedNodes {
  /** One for each node; none if no cap can be set. */
  readonly groups: readonly MemoryGroup[];
  /** How the memory is limited, for a heading. */
  readonly cap: string;
  readonly shape: Parameters<typeof RaftdbCluster.start>[0];
}

/** How to start three nodes with the memory of a container. */
export function cappedNodes({ 'memory-mib': memoryMib, 'no-cgroups': isUncapped }: MemoryCap): CappedNodes {
  const groups = isUncapped ? [] : availableGroups(memoryMib);
  return {
    groups,
    cap: groups[0] === undefined ? 'no cap, judged by peak RSS' : `cgroup v${groups[0].version}`,
    shape: {
      flags: groups.length > 0 ? [] : ['--memory-bytes', String(memoryMib * 2 ** 20)],
      env: { NODE_OPTIONS: `--max-old-space-size=${Math.floor(memoryMib * HEAP_PART)}` },
      launchers: groups.map(({ launcher }) => launcher),
      readyTimeoutMs: READY_TIMEOUT_MS,
    },
  };
}

/** The parts of a benchmark share them. */
let created: MemoryGroup[] | undefined;

function availableGroups(memoryMib: number): MemoryGroup[] {
  try {
    return (created ??= createMemoryGroups(3, memoryMib * 2 ** 20));
  } catch (error) {
    console.log(`No memory cap can be set (${String(error)}). The nodes are judged by their peak RSS.`);
    return [];
  }
}
