import { Random } from '../../../src/shared/lib/random.js';
import { pick } from '../../support/draw.js';
import { Availability } from './availability/availability.js';
import { applicationName, applicationPrefix } from './availability/protocol.js';
import { ChaosStage } from './chaos-stage.js';
import { checkProgress } from './checks/check-run.js';
import type { Patch } from './cluster/build.js';
import { wantedKinds } from './fault-kinds.js';
import { LockHolders } from './holders/lock-holders.js';
import type { ChaosOptions } from './options.js';
import { runPhases } from './phases.js';
import { recoveriesOf } from './recovery-times.js';
import type { Recovery } from './recovery-times.js';
import { interruptibleSleep } from './schedule.js';
import type { PastFault } from './schedule.js';
import { describeSite } from './site/describe-site.js';
import { readerNames, Watches } from './watches/watches.js';
import type { WatchCounts } from './watches/watches.js';
import type { Finding } from './workload/observation.js';
import type { ClientParts } from './workload/client.js';
import { RegisterWorkload } from './workload/workload.js';
import type { Workload } from './workload/workload.js';

/** What came of a run. */
export interface ChaosResult {
  /** Lines that describe the set-up. */
  readonly setUp: readonly string[];
  /** The kinds of fault that could be drawn. */
  readonly kinds: readonly string[];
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

/** A run of this many seconds has the time to heal while lookups are slow. */
const slowHealSecondsMin = 120;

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
    clients: [...clients, applicationName, ...(hasWatches ? readerNames : [])],
    flags,
    smallDisks,
    patches,
    print,
  });
  stage.print(`seed ${options.seed}, ${options.nodeCount} nodes, flags ${flags.join(' ')}, folder ${stage.folder}`);
  const { database } = stage.cluster.plan;
  const setUp = [
    ...describeSite(stage.site, options.storage),
    ...(database === null ? [] : [await database.describe()]),
  ];
  setUp.forEach(stage.print.bind(stage));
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
    findings = await play(stage, { ...parts, workload, watches, availability: new Availability(of()) }, past);
  } catch (error) {
    findings = [{ check: 'the run', text: error instanceof Error ? (error.stack ?? error.message) : String(error) }];
  } finally {
    process.off('exit', endNow);
    signal.removeEventListener('abort', endNow);
    findings = signal.aborted ? [] : [...stage.recorder.findings, ...findings];
    await stage.clear(findings);
  }
  return {
    setUp,
    kinds: wantedKinds(options),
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
    availability,
  }: ChaosRunParts & {
    readonly workload: Workload;
    readonly watches: Watches | null;
    readonly availability: Availability;
  },
  past: PastFault[],
): Promise<Finding[]> {
  const faultsOver = new AbortController();
  const ending = AbortSignal.any([signal, stage.found.signal, faultsOver.signal]);
  try {
    await Promise.all([workload.start(), availability.start()]);
    watches?.start();
    await Promise.all([
      watchProgress(stage, ending),
      runPhases(stage, { options, availability, signal: ending }, past).finally(() => {
        faultsOver.abort();
      }),
    ]);
    if (!signal.aborted && !stage.found.signal.aborted) {
      await heal(stage, options);
      await Promise.all([interruptibleSleep(afterHealMs, signal), availability.finish()]);
      await workload.finish();
      await stage.cluster.clearKeys(applicationPrefix);
      await watches?.finish(signal);
    }
  } finally {
    await Promise.all([workload.stop(), watches?.stop(), availability.stop()]);
    workload.close();
  }
  return signal.aborted ? [] : stage.verdict(() => [...workload.judge(), ...(watches?.judge() ?? [])]);
}

/** Nodes must also find each other while lookups are slow, and no earlier address helps one that has just started. */
async function heal(stage: ChaosStage, options: ChaosOptions): Promise<void> {
  const { cluster, random } = stage;
  const { nameServers } = stage.site;
  if (nameServers === null || options.seconds < slowHealSecondsMin || !wantedKinds(options).includes('dns-slow')) {
    stage.print('healing');
    return cluster.heal();
  }
  const node = pick(random, cluster.nodes);
  stage.print(`healing, with slow lookups and a restart of ${node.id}`);
  nameServers.fault = { kind: 'slow', name: null };
  await node.kill();
  await cluster.heal();
  nameServers.fault = null;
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
