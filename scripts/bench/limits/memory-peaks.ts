import { memoryOf, resetPeak } from '../processes.js';
import type { RaftdbCluster } from '../systems/raftdb.js';
import type { MemoryGroup } from './memory-groups.js';

const SAMPLE_INTERVAL_MS = 100;

/** Each figure is that of the node where it is highest. */
interface Peaks {
  peakRssMib: number;
  /** NaN without cgroups. */
  peakSocketsMib: number;
  /** What the kernel cannot reclaim: anonymous memory and sockets at one moment. Without cgroups, the peak RSS. */
  peakNeededMib: number;
  endRssMib: number;
}

/** Samples the memory of all nodes. @returns A function that ends the sampling. */
export function samplePeaks(cluster: RaftdbCluster, groups: readonly MemoryGroup[]): () => Peaks {
  const peaks: Peaks = { peakRssMib: 0, peakSocketsMib: 0, peakNeededMib: 0, endRssMib: 0 };
  const sample = (): void => {
    peaks.endRssMib = 0;
    for (const [place, { pid = 0 }] of cluster.nodes.entries()) {
      const { peak, own, resident } = memoryOf(pid);
      const sockets = (groups[place]?.socketBytes ?? NaN) / 2 ** 20;
      if (!Number.isNaN(peak)) {
        peaks.peakRssMib = Math.max(peaks.peakRssMib, peak);
        peaks.peakSocketsMib = Math.max(peaks.peakSocketsMib, sockets);
        peaks.peakNeededMib = Math.max(peaks.peakNeededMib, groups.length > 0 ? own + sockets : peak);
        peaks.endRssMib = Math.max(peaks.endRssMib, resident);
      }
    }
  };
  cluster.pids.forEach(resetPeak);
  const timer = setInterval(sample, SAMPLE_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    sample();
    return peaks;
  };
}
