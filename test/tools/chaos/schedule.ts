import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../../src/shared/lib/random.js';
import { exponential } from '../../support/draw.js';
import { abortAfter } from '../../../src/cluster/client/abort-after.js';
import type { ChaosCluster } from './cluster/chaos-cluster.js';
import { networkFaults, processFaults, siteFaults } from './fault-kinds.js';
import type { FaultKind, SiteFaultKind } from './fault-kinds.js';
import { drawKind, drawProcessFault } from './faults.js';
import type { Fault } from './faults.js';
import { drawNetworkFault } from './network-faults.js';
import { drawSiteFault } from './site/site-faults.js';
import type { SiteFaultDraw } from './site/site-faults.js';

/** A fault that happened; times in milliseconds of `performance.now()`. */
export interface PastFault {
  readonly kind: FaultKind;
  readonly began: number;
  readonly ended: number;
}

export interface Pace {
  /** Longest duration of one fault in milliseconds. */
  readonly holdMsMax: number;
  /** Mean time between two faults of a lane, in milliseconds. */
  readonly pauseMs: number;
}

interface Lane<Kind extends FaultKind> extends Pace {
  readonly weights: Readonly<Partial<Record<Kind, number>>>;
  readonly draw: (kind: Kind, draw: SiteFaultDraw) => Promise<Fault | null> | Fault | null;
}

export interface SchedulePlan {
  readonly cluster: ChaosCluster;
  readonly random: Random;
  /** The kinds to draw from. */
  readonly wanted: readonly FaultKind[];
  /** The pace of processes and links, and that of the site. */
  readonly pace: Pace;
  readonly sitePace: Pace;
  /** Whether the application must not notice the faults. */
  readonly isCalm: boolean;
  /** The ID of the node that last responded to the application. */
  readonly nodeInUse: () => string;
  /** Resolves when clients are served again after a moment, or the signal aborts. */
  readonly recovered: (since: number, signal: AbortSignal) => Promise<void>;
  /** Ends the schedule; the fault under way ends with it. */
  readonly signal: AbortSignal;
  /** Told of each fault as it begins. */
  readonly print: (line: string) => void;
}

/** How often the next fault waits until clients are served again, and how long at most: else a slow machine only fails. */
const recoveryChance = 0.7;
const recoveryMs = 15_000;

/**
 * Lets one fault follow the other, in lanes of their own at once: processes and disks, the network, and each part of the site.
 *
 * The seed decides what is drawn and for how long; which node leads at the moment is not its doing.
 *
 * @returns What happened, when the signal has ended it.
 */
export async function runSchedule(plan: SchedulePlan): Promise<PastFault[]> {
  const past: PastFault[] = [];
  await Promise.all([
    runLane(plan, { ...plan.pace, weights: processFaults, draw: drawProcessFault }, past),
    runLane(plan, { ...plan.pace, weights: networkFaults, draw: drawNetworkFault }, past),
    ...Object.values(siteFaults).map((weights) =>
      runLane<SiteFaultKind>(plan, { ...plan.sitePace, weights, draw: drawSiteFault }, past),
    ),
  ]);
  return past.sort((left, right) => left.began - right.began);
}

async function runLane<Kind extends FaultKind>(
  plan: SchedulePlan,
  { weights, draw, holdMsMax, pauseMs }: Lane<Kind>,
  past: PastFault[],
): Promise<void> {
  const { cluster, isCalm } = plan;
  const random = plan.random.fork();
  while (!plan.signal.aborted) {
    await interruptibleSleep(exponential(random, pauseMs), plan.signal);
    const kind = drawKind(random, weights, plan.wanted);
    if (kind === null) {
      continue;
    }
    const leader = await cluster.leader();
    const fault = await draw(kind, { cluster, random, leader, holdMsMax, isCalm, nodeInUse: plan.nodeInUse() });
    if (fault !== null && !isAborted(plan.signal)) {
      const over = await runFault(fault, plan);
      past.push(over);
      if (random.chance(recoveryChance)) {
        const patience = abortAfter(recoveryMs, [plan.signal]);
        await plan.recovered(over.ended, patience.signal);
        patience.stop();
      }
    }
  }
}

async function runFault(fault: Fault, { signal, print }: SchedulePlan): Promise<PastFault> {
  const began = performance.now();
  print(`${fault.kind} for ${(fault.holdMs / 1000).toFixed(1)} s: ${fault.text}`);
  await fault.begin();
  await interruptibleSleep(fault.holdMs, signal);
  await fault.end();
  return { kind: fault.kind, began, ended: performance.now() };
}

/** Resolves when the time is over or the signal aborts. */
export async function interruptibleSleep(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(ms, undefined, { signal }).catch(() => undefined);
}

/** A call, so that the compiler does not take the state before a wait for the one after it. */
function isAborted(signal: AbortSignal): boolean {
  return signal.aborted;
}
