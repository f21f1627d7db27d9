import { Random } from '../../../src/lib/random.js';
import { pick } from '../../support/draw.js';
import { abortAfter } from '../../../src/cluster/client/abort-after.js';
import type { TimedAbort } from '../../../src/cluster/client/abort-after.js';
import { ChaosStage } from './chaos-stage.js';
import { checkProgress } from './checks/check-run.js';
import type { Patch } from './cluster/build.js';
import { faultKinds, holderFaultKinds, possibleKinds } from './fault-kinds.js';
import type { FaultKind } from './fault-kinds.js';
import { LockHolders } from './holders/lock-holders.js';
import { outageMs } from './holders/settings.js';
import type { ChaosOptions } from './options.js';
import { recoveriesOf } from './recovery-times.js';
import type { Recovery } from './recovery-times.js';
import { interruptibleSleep, runSchedule } from './schedule.js';
import type { PastFault, SchedulePlan } from './schedule.js';
import { readerNames, Watches } from './watches/watches.js';
import type { WatchCounts } from './watches/watches.js';
import type { Finding } from './workload/observation.js';
import type { ClientParts } from './workload/client.js';
import { RegisterWorkload } from './workload/workload.js';
import type { Workload } from './workload/workload.js';

/** What came of a run. */
export interface ChaosResult {
  /** Empty: the run is accepted. */
  readonly findings: readonly Finding[];
  readonly recoveries: readonly Recovery[];
  /** Operations by kind and outcome. */
  readonly tally: ReadonlyMap<string, number>;
  /** What the workload counts beside them. */
  readonly notes: ReadonlyMap<string, number>;
  /** Null: nobody followed changes. */
  readonly watches: WatchCounts | null;
  /** It was ended from outside: nothing was judged. */
  readonly isInterrupted: boolean;
}

export interface ChaosRunParts {
  readonly options: ChaosOptions;
  /** Changes of the program, for runs that must find them. */
  readonly patches: readonly Patch[];
  readonly print: (line: string) => void;
  /** Ends the run from outside. */
  readonly signal: AbortSignal;
}

/** How often what was seen so far is judged, in milliseconds. */
const progressCheckMs = 15_000;

/** A fault lasts this part of the run at most, and this many milliseconds. */
const holdPart = 1 / 8;
const holdMsMax = 20_000;

/** Mean time between two faults of a lane, in milliseconds. */
const pauseMs = 700;

const workloads = { registers: RegisterWorkload, holders: LockHolders } as const;

/** Clients go on this long after everything is healed, in milliseconds. */
const afterHealMs = 2000;

/**
 * One run of faults on real processes: starts a cluster, lets clients work and things go wrong, heals everything, and
 * judges what was seen. Bounded in time; leaves no process behind.
 */
export async function runChaos(parts: ChaosRunParts): Promise<ChaosResult> {
  const { options, patches, print, signal } = parts;
  const clients = Array.from({ length: options.clientCount }, (_, number) => `c${number}`);
  const { flags, smallDisks } = drawSettings(options);
  // Watches are judged by recorded writes, and the packages do not record theirs.
  const hasWatches = options.workload !== 'holders';
  const stage = await ChaosStage.build({
    ...options,
    clients: hasWatches ? [...clients, ...readerNames] : clients,
    flags,
    smallDisks,
    patches,
    print,
  });
  stage.print(`seed ${options.seed}, ${options.nodeCount} nodes, flags ${flags.join(' ')}, folder ${stage.folder}`);
  const endNow = (): void => {
    stage.cluster.killNow();
  };
  process.once('exit', endNow);
  signal.addEventListener('abort', endNow);
  const past: PastFault[] = [];
  let findings: Finding[] = [];
  let watches: Watches | null = null;
  try {
    await stage.cluster.start();
    const cannotMount = smallDisks && stage.cluster.disks.count === 0;
    stage.print(`the cluster is up${cannotMount ? '; disks cannot be filled here: mounting is not allowed' : ''}`);
    const of = (): ClientParts => ({ cluster: stage.cluster, recorder: stage.recorder, random: stage.random.fork() });
    const workload = new workloads[options.workload](clients, of());
    watches = hasWatches ? new Watches(of()) : null;
    findings = await play(stage, { ...parts, workload, watches }, past);
  } catch (error) {
    findings = [{ check: 'the run', text: error instanceof Error ? (error.stack ?? error.message) : String(error) }];
  } finally {
    process.off('exit', endNow);
    signal.removeEventListener('abort', endNow);
    findings = signal.aborted ? [] : [...stage.recorder.findings, ...findings];
    await stage.clear(findings);
  }
  return {
    findings,
    recoveries: recoveriesOf(past, stage.recorder.observations),
    tally: stage.recorder.tally,
    notes: stage.recorder.notes,
    watches: watches?.counts ?? null,
    isInterrupted: signal.aborted,
  };
}

/** The run itself; whatever it throws is a finding. Once something was found, only what is needed to tell it is done. */
async function play(
  stage: ChaosStage,
  {
    options,
    signal,
    workload,
    watches,
  }: ChaosRunParts & { readonly workload: Workload; readonly watches: Watches | null },
  past: PastFault[],
): Promise<Finding[]> {
  let ending: TimedAbort | undefined;
  try {
    await workload.start();
    watches?.start();
    ending = abortAfter(options.seconds * 1000, [signal, stage.found.signal]);
    const [, ofRun] = await Promise.all([
      watchProgress(stage, ending.signal),
      runFaults(stage, options, ending.signal),
    ]);
    past.push(...ofRun);
    if (!signal.aborted && !stage.found.signal.aborted) {
      stage.print('healing');
      await stage.cluster.heal();
      await interruptibleSleep(afterHealMs, signal);
      await workload.finish();
      await watches?.finish(signal);
    }
  } finally {
    ending?.stop();
    await Promise.all([workload.stop(), watches?.stop()]);
    workload.close();
  }
  return signal.aborted ? [] : stage.verdict(() => [...workload.judge(), ...(watches?.judge() ?? [])]);
}

function runFaults(stage: ChaosStage, options: ChaosOptions, signal: AbortSignal): Promise<PastFault[]> {
  return runSchedule({
    cluster: stage.cluster,
    random: stage.random.fork(),
    wanted: possibleKinds(wantedKinds(options), options.storage),
    ...paceOf(options),
    recovered: (since, waiting) => stage.recorder.writeAcknowledged(since, waiting),
    signal,
    print: (line) => {
      stage.print(line);
    },
  });
}

/** Holders need faults that outlast a lock, in a short run too, and time between them in which locks change hands. */
function paceOf({ workload, seconds }: ChaosOptions): Pick<SchedulePlan, 'holdMsMax' | 'pauseMs'> {
  return workload === 'holders'
    ? { holdMsMax: outageMs, pauseMs: 3 * pauseMs }
    : { holdMsMax: Math.min(holdMsMax, seconds * 1000 * holdPart), pauseMs };
}

function wantedKinds({ faults, workload }: ChaosOptions): readonly FaultKind[] {
  return faults ?? (workload === 'holders' ? holderFaultKinds : faultKinds);
}

/** Judges what was seen so far again and again: a run that has failed ends early. */
async function watchProgress(stage: ChaosStage, ending: AbortSignal): Promise<void> {
  for (;;) {
    await interruptibleSleep(progressCheckMs, ending);
    if (ending.aborted) {
      return;
    }
    for (const finding of checkProgress(stage.recorder.soFar, stage.electionTimeoutMs)) {
      stage.recorder.find(finding);
    }
  }
}

/** Snapshots come often in most runs, and in all that hold locks; the disks can be filled in every other one. */
function drawSettings(options: ChaosOptions): { readonly flags: readonly string[]; readonly smallDisks: boolean } {
  const random = new Random(options.seed).fork();
  const snapshotEntries = options.workload === 'registers' ? [100, 300, 1000, 50_000] : [100, 300];
  const drawn = [
    '-snapshot-entries',
    String(pick(random, snapshotEntries)),
    '-log-keep-entries',
    String(pick(random, [0, 50, 500])),
    '-history-bytes-max',
    String(pick(random, [16 * 1024, 1024 * 1024, 64 * 1024 * 1024])),
  ];
  const wantsDisks = wantedKinds(options).includes('fill-disk');
  return { flags: options.flags.length > 0 ? options.flags : drawn, smallDisks: wantsDisks && random.chance(0.5) };
}
