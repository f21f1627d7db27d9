import { drawnSeed } from '../drawn-seed.js';
import { runChaos } from './chaos-run.js';
import type { ChaosResult } from './chaos-run.js';
import { replayCommand } from './options.js';
import type { ChaosOptions } from './options.js';
import { summaryOf } from './summary.js';

/**
 * Runs three nodes under the faults of a new seed.
 *
 * @throws if a check finds a violation, with the command that replays the run and its log.
 */
export async function runFreshSeed(
  shape: Pick<ChaosOptions, 'workload' | 'storage' | 'clientCount' | 'seconds'> & Partial<Pick<ChaosOptions, 'faults'>>,
  signal: AbortSignal,
): Promise<ChaosResult> {
  const options = { faults: null, ...shape, seed: drawnSeed(), nodeCount: 3, flags: [] };
  const replay = `Replay with: ${replayCommand(options)}`;
  // Printed first, for a run that hangs or fails in another way.
  process.stderr.write(`${replay}\n`);
  const lines: string[] = [];
  const result = await runChaos({ options, patches: [], print: (line) => lines.push(line), signal });
  if (result.findings.length > 0) {
    throw new Error([replay, ...lines, ...summaryOf(result)].join('\n'));
  }
  return result;
}
