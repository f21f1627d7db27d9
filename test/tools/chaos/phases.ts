import { abortAfter } from '../../../src/cluster/client/abort-after.js';
import type { Availability } from './availability/availability.js';
import type { ChaosStage } from './chaos-stage.js';
import { calmKinds, wantedKinds } from './fault-kinds.js';
import { outageMs } from './holders/settings.js';
import type { ChaosOptions } from './options.js';
import { runSchedule } from './schedule.js';
import type { Pace, PastFault } from './schedule.js';

/** A fault of processes or links lasts this part of the run at most, and this many milliseconds. */
const holdPart = 1 / 8;
const holdMsMax = 20_000;

/** The same for a fault of the site. */
const siteHoldPart = 1 / 4;
const siteHoldMsMax = 120_000;

/** Mean time between two faults of a lane, in milliseconds. */
const pauseMs = 700;

/** The calm phase takes this part of the run, if that is long enough for a call to time out. */
const calmPart = 1 / 4;
const calmMsMin = 15_000;

/** Runs the calm phase, which has only faults that the application must not notice, and then all faults together. */
export async function runPhases(
  stage: ChaosStage,
  parts: { readonly options: ChaosOptions; readonly availability: Availability; readonly signal: AbortSignal },
  past: PastFault[],
): Promise<void> {
  const { options, availability, signal } = parts;
  const siteHoldMs = Math.min(siteHoldMsMax, options.seconds * 1000 * siteHoldPart);
  const run = async (ms: number, isCalm: boolean): Promise<void> => {
    stage.print(`${isCalm ? 'calm phase' : 'all faults'} for ${ms / 1000} s`);
    const ending = abortAfter(ms, [signal]);
    const faults = runSchedule({
      cluster: stage.cluster,
      random: stage.random.fork(),
      wanted: wantedKinds(options).filter((kind) => !isCalm || calmKinds.includes(kind)),
      pace: paceOf(options),
      // A restarted node may have to wait for DNS, so longer pauses leave time in which the cluster works.
      sitePace: { holdMsMax: siteHoldMs, pauseMs: isCalm ? pauseMs : siteHoldMs / 3 },
      isCalm,
      nodeInUse: () => availability.nodeInUse,
      recovered: (since, waiting) => stage.recorder.writeAcknowledged(since, waiting),
      signal: ending.signal,
      print: stage.print.bind(stage),
    });
    try {
      past.push(...(await faults));
    } finally {
      ending.stop();
    }
  };
  const calmMs = calmMsOf(options);
  if (calmMs > 0) {
    await availability.expectNoFailure(() => run(calmMs, true));
  }
  if (calmMs < options.seconds * 1000 && !signal.aborted) {
    await run(options.seconds * 1000 - calmMs, false);
  }
}

/** How long the calm phase of a run lasts, in milliseconds. */
function calmMsOf(options: ChaosOptions): number {
  const isCalm = wantedKinds(options).map((kind) => calmKinds.includes(kind));
  const runMs = options.seconds * 1000;
  if (!isCalm.includes(false)) {
    return runMs;
  }
  return isCalm.includes(true) && runMs * calmPart >= calmMsMin ? runMs * calmPart : 0;
}

/** Holders need faults that outlast a lock, in a short run too, and time between them in which locks change hands. */
function paceOf({ workload, seconds }: ChaosOptions): Pace {
  return workload === 'holders'
    ? { holdMsMax: outageMs, pauseMs: 3 * pauseMs }
    : { holdMsMax: Math.min(holdMsMax, seconds * 1000 * holdPart), pauseMs };
}
