import { Random } from '../../../src/shared/lib/random.js';
import { exponential, pick, pickWeighted, shuffled, spread, uniform } from '../../support/draw.js';

/** Classes of faults; each is left out of many runs, so that none hides what another would find. */
export const faultClasses = [
  'delay',
  'loss',
  'duplication',
  'disorder',
  'hold',
  'corruption',
  'partition',
  'crash',
  'diskError',
  'slowDisk',
  'storageFull',
  'pause',
  'clockRate',
  'wallClock',
  'membership',
  'wipe',
  'bitRot',
  'transfer',
  'foreignCluster',
] as const;

export type FaultClass = (typeof faultClasses)[number];

/** Everything about a run that its seed decides before it begins. Times are milliseconds of virtual time. */
export interface RunParameters {
  readonly seed: number;
  /** Events with faults; then everything heals. */
  readonly events: number;
  readonly voters: number;
  readonly spares: number;
  readonly faults: ReadonlySet<FaultClass>;
  /** Nodes that run the program of version 0.1.0 at first, by their number from 1. Empty: nothing is ever upgraded. */
  readonly olderNodes: readonly number[];
  readonly timing: {
    readonly tickMs: number;
    readonly electionTimeoutTicks: number;
    readonly heartbeatIntervalTicks: number;
    readonly preVote: boolean;
    readonly checkQuorum: boolean;
  };
  readonly core: {
    readonly appendBytesMax: number;
    readonly inflightBatchesMax: number;
    readonly applyBytesMax: number;
    readonly logBytesMax: number;
    readonly promoteLagEntriesMax: number;
    readonly commitPersistTicks: number;
  };
  readonly loop: {
    readonly proposalsPendingMax: number;
    readonly readsPendingMax: number;
    readonly writeBatchBytesMax: number;
    readonly applySliceMax: number;
    /** 0: states are not compared. */
    readonly checksumIntervalTicks: number;
    readonly snapshotEntries: number;
    readonly keepEntries: number;
    readonly snapshotChunkBytes: number;
  };
  readonly network: {
    readonly delayMinMs: number;
    readonly delayMeanMs: number;
    readonly lossRate: number;
    readonly duplicationRate: number;
    /** How often one bit of a message flips on its way. */
    readonly corruptionRate: number;
    /** Messages travel as bytes. */
    readonly isEncoded: boolean;
  };
  readonly disk: {
    readonly meanMs: number;
    readonly stallRate: number;
    readonly errorRate: number;
    /** How often the write in flight survives a crash. */
    readonly keepRate: number;
  };
  readonly workload: {
    readonly clients: number;
    readonly keys: number;
    readonly thinkMeanMs: number;
    readonly timeoutMs: number;
    /** In milliseconds of the log. */
    readonly idempotencyRetentionMs: number;
    readonly valueUnits: number;
  };
  /** Null: nobody follows the changes, and there is no history unless older programs are upgraded. */
  readonly watches: WatchParameters | null;
  /** Null: nobody uses leases and locks. */
  readonly leases: LeaseParameters | null;
  /** Clients give their writes an expiry once the level allows it. Otherwise they are like those that omit the header. */
  readonly hasExpiries: boolean;
  /** Nodes learn of refused connections. Otherwise every failure is silent. */
  readonly hasRefusals: boolean;
  readonly severity: Severity;
  /** Mean time between two faults of one class. */
  readonly faultEveryMs: number;
}

/** How far clocks and delays go in a run. */
export interface Severity {
  readonly isExtreme: boolean;
  /** A monotonic clock runs at most this many times faster or slower than virtual time. */
  readonly clockFactorMax: number;
  /** How far it jumps ahead, and how long it stands still, in election timeouts. */
  readonly jumpTimeoutsMax: number;
  readonly stillTimeoutsMax: number;
  readonly wallOffsetMsMax: number;
  /** Delay of a duplicated message, in election timeouts. */
  readonly copyTimeoutsMax: number;
}

/** How leases and locks are used in a run. */
export interface LeaseParameters {
  /** Clients that take locks. */
  readonly workers: number;
  /** Clients that have keys which go by themselves. */
  readonly tenants: number;
  readonly locks: number;
  /**
   * How much time of the log a tick is, in milliseconds. Leases live for seconds and elections of the runs take a part of one, so
   * the time of the log goes faster than that of the network: an election timeout is a second, as it is by default.
   */
  readonly tickMs: number;
  /** Clocks jump ahead, and stand still. */
  readonly areClocksShifted: boolean;
}

/** How the changes are followed in a run. */
export interface WatchParameters {
  readonly readers: number;
  /** Most memory of the history. */
  readonly historyBytesMax: number;
  /** See `EventSizes`. */
  readonly batchBytes: number;
  readonly partBytes: number;
  /** What a node can send before a reader has to read. */
  readonly socketBytes: number;
}

/** What a run may differ in from what its seed alone would make of it. */
export interface RunShape {
  /** Events of the part with faults. */
  readonly events: number;
  /** Classes that are left out whatever the seed says: the rest of the run is drawn as with them. */
  readonly without?: readonly FaultClass[];
  /** Ticks between two comparisons of the members' states; 0, and where it is not given: never. */
  readonly checksumIntervalTicks?: number;
}

/** With this number no seed that shows an older mutant in `killing-seeds.txt` draws an older program. */
const olderNodesSalt = 0xa6ed005e;

/** With this number no seed in `killing-seeds.txt` that shows an older mutant draws readers. */
const watchesSalt = 0x8658e3;

/** With this number no seed in `killing-seeds.txt` that shows an older mutant draws leases. */
const leasesSalt = 0x5435bd2;

/** With this number no fixed seed that shows an older bug sends expiries. */
const expiriesSalt = 0xe00f4b;

/** With this number no fixed seed that shows an older bug is extreme. */
const severitySalt = 0xc10041e;

/** With this number no fixed seed that shows an older bug has refused connections. */
const refusalsSalt = 0x4ef226d;

const moderate: Severity = {
  isExtreme: false,
  clockFactorMax: 2,
  jumpTimeoutsMax: 3,
  stillTimeoutsMax: 1,
  wallOffsetMsMax: 3_600_000,
  copyTimeoutsMax: 15,
};

/** Safety must not depend on the moderate limits. Extreme runs commit less, so they are the minority. */
const extreme: Severity = {
  isExtreme: true,
  clockFactorMax: 20,
  jumpTimeoutsMax: 100_000,
  stillTimeoutsMax: 30,
  wallOffsetMsMax: 1e12,
  copyTimeoutsMax: 300,
};

/** An election timeout in the time of the log, in milliseconds. */
const electionTimeoutLogMs = 1000;

export function drawParameters(
  seed: number,
  { events, without = [], checksumIntervalTicks = 0 }: RunShape,
): RunParameters {
  const random = new Random(seed);
  // A generator for each group, so that one group does not shift the others.
  const [classes, cluster, time, coreLimits, loopLimits, net, store, work] = Array.from({ length: 8 }, () =>
    random.fork(),
  ) as [Random, Random, Random, Random, Random, Random, Random, Random];
  // Logs seldom diverge without a partition, so more runs have that class.
  const isDrawn = (each: FaultClass): boolean => classes.chance(each === 'partition' ? 0.75 : 0.5);
  const faults = new Set(faultClasses.filter((each) => isDrawn(each) && !without.includes(each)));
  const timing = drawTiming(time);
  const drawnCore = drawCore(coreLimits);
  const timeoutMs = timing.electionTimeoutTicks * timing.tickMs;
  const size = drawCluster(cluster, faults);
  const leases = drawLeases(new Random(seed ^ leasesSalt), timing.electionTimeoutTicks);
  const workload = drawWorkload(work, timeoutMs, drawnCore.logBytesMax);
  const drawnLoop = drawLoop(loopLimits);
  const severity = new Random(seed ^ severitySalt).chance(0.2) ? extreme : moderate;
  // Where the log is full for most of a run, or followers wait for a thousand chunks, no lock changes hands.
  const core = leases === null || severity.isExtreme ? drawnCore : { ...drawnCore, logBytesMax: 1_000_000 };
  const snapshotChunkBytes = drawnLoop.snapshotChunkBytes * (leases === null ? 1 : 20);
  const idempotencyRetentionMs = workload.idempotencyRetentionMs * ((leases?.tickMs ?? timing.tickMs) / timing.tickMs);
  return {
    seed,
    events,
    ...size,
    faults,
    olderNodes: drawOlderNodes(new Random(seed ^ olderNodesSalt), size.voters + size.spares),
    timing,
    core,
    loop: { ...drawnLoop, snapshotChunkBytes, checksumIntervalTicks },
    network: drawNetwork(net, faults, timeoutMs),
    disk: drawDisk(store, faults, timeoutMs),
    // Fewer writes of others leave more events to leases.
    workload: { ...workload, idempotencyRetentionMs, clients: Math.ceil(workload.clients / (leases === null ? 1 : 4)) },
    watches: drawWatches(new Random(seed ^ watchesSalt)),
    leases,
    hasExpiries: new Random(seed ^ expiriesSalt).chance(0.5),
    hasRefusals: new Random(seed ^ refusalsSalt).chance(1 / 3),
    severity,
    faultEveryMs: timeoutMs * spread(time, { from: 3, to: 30 }),
  };
}

/** Whether monotonic clocks jump ahead and stand still in this run. */
export function areClocksShifted({ leases, severity, faults }: RunParameters): boolean {
  return leases?.areClocksShifted === true || (severity.isExtreme && faults.has('clockRate'));
}

function drawCluster(random: Random, faults: ReadonlySet<FaultClass>): Pick<RunParameters, 'voters' | 'spares'> {
  const voters = pickWeighted(random, [
    [3, 1],
    [3, 2],
    [40, 3],
    [8, 4],
    [40, 5],
    [6, 7],
  ] as const);
  const spares = pick(random, [1, 2, 3]);
  return { voters, spares: faults.has('membership') ? spares : 0 };
}

/** None in most runs, else one, two or all. */
function drawOlderNodes(random: Random, nodes: number): number[] {
  const count = random.chance(0.2) ? pick(random, [1, 2, nodes]) : 0;
  const numbers = Array.from({ length: nodes }, (_, position) => position + 1);
  return shuffled(random, numbers).slice(0, count);
}

function drawTiming(random: Random): RunParameters['timing'] {
  const heartbeatIntervalTicks = pick(random, [1, 1, 2, 3]);
  return {
    tickMs: 10,
    heartbeatIntervalTicks,
    electionTimeoutTicks: heartbeatIntervalTicks * random.between({ from: 2, until: 8 }) + 1,
    preVote: random.chance(0.8),
    checkQuorum: random.chance(0.8),
  };
}

function drawCore(random: Random): RunParameters['core'] {
  return {
    appendBytesMax: spread(random, { from: 1, to: 10_000 }),
    inflightBatchesMax: spread(random, { from: 1, to: 16 }),
    applyBytesMax: spread(random, { from: 1, to: 100_000 }),
    logBytesMax: random.chance(0.3) ? spread(random, { from: 2_000, to: 20_000 }) : 1_000_000,
    promoteLagEntriesMax: random.between({ from: 0, until: 20 }),
    commitPersistTicks: random.between({ from: 1, until: 20 }),
  };
}

function drawLoop(random: Random): Omit<RunParameters['loop'], 'checksumIntervalTicks'> {
  return {
    proposalsPendingMax: spread(random, { from: 2, to: 64 }),
    readsPendingMax: spread(random, { from: 2, to: 64 }),
    writeBatchBytesMax: spread(random, { from: 1, to: 100_000 }),
    applySliceMax: spread(random, { from: 1, to: 256 }),
    snapshotEntries: spread(random, { from: 5, to: 250 }),
    keepEntries: random.chance(0.2) ? 0 : spread(random, { from: 1, to: 80 }),
    snapshotChunkBytes: spread(random, { from: 100, to: 10_000 }),
  };
}

function drawNetwork(random: Random, faults: ReadonlySet<FaultClass>, timeoutMs: number): RunParameters['network'] {
  const drawn = {
    delayMinMs: uniform(random, { from: 0, until: timeoutMs / 20 }),
    delayMeanMs: exponential(random, timeoutMs / 20) + 1,
    lossRate: uniform(random, { from: 0, until: 0.3 }),
    duplicationRate: uniform(random, { from: 0, until: 0.5 }),
    isEncoded: random.chance(0.25),
  };
  return {
    delayMinMs: faults.has('delay') ? drawn.delayMinMs : 0.1,
    delayMeanMs: faults.has('delay') ? drawn.delayMeanMs : 1,
    lossRate: faults.has('loss') ? drawn.lossRate : 0,
    duplicationRate: faults.has('duplication') ? drawn.duplicationRate : 0,
    corruptionRate: faults.has('corruption') ? 0.001 : 0,
    isEncoded: drawn.isEncoded,
  };
}

function drawDisk(random: Random, faults: ReadonlySet<FaultClass>, timeoutMs: number): RunParameters['disk'] {
  const [slowMs, quickMs] = [spread(random, { from: 1, to: timeoutMs }), uniform(random, { from: 0.1, until: 5 })];
  return {
    meanMs: faults.has('slowDisk') ? slowMs : quickMs,
    stallRate: faults.has('slowDisk') ? 0.005 : 0,
    errorRate: faults.has('diskError') ? 0.005 : 0,
    keepRate: pick(random, [0, 0.5, 1]),
  };
}

/** Values fit several times into the log, as the settings of a real node demand it. */
function drawWorkload(random: Random, timeoutMs: number, logBytesMax: number): RunParameters['workload'] {
  return {
    clients: random.between({ from: 1, until: 21 }),
    keys: spread(random, { from: 1, to: 500 }),
    thinkMeanMs: spread(random, { from: 1, to: 30 }),
    timeoutMs: timeoutMs * spread(random, { from: 1, to: 6 }),
    idempotencyRetentionMs: timeoutMs * random.between({ from: 20, until: 200 }),
    valueUnits: Math.min(random.chance(0.05) ? 20_000 : spread(random, { from: 1, to: 300 }), logBytesMax / 10),
  };
}

function drawWatches(random: Random): WatchParameters | null {
  return random.chance(0.5)
    ? {
        readers: random.between({ from: 2, until: 9 }),
        historyBytesMax: random.chance(0.5) ? spread(random, { from: 200, to: 20_000 }) : 1_000_000,
        batchBytes: spread(random, { from: 100, to: 10_000 }),
        partBytes: spread(random, { from: 50, to: 5_000 }),
        socketBytes: spread(random, { from: 100, to: 20_000 }),
      }
    : null;
}

function drawLeases(random: Random, electionTimeoutTicks: number): LeaseParameters | null {
  return random.chance(0.5)
    ? {
        workers: random.between({ from: 3, until: 10 }),
        tenants: random.between({ from: 1, until: 3 }),
        locks: pick(random, [1, 1, 2, 3]),
        tickMs: Math.ceil(electionTimeoutLogMs / electionTimeoutTicks),
        areClocksShifted: random.chance(0.5),
      }
    : null;
}

/** One line for each group, for whoever reads about a run that failed. */
export function describeParameters(parameters: RunParameters): string[] {
  const { seed, events, voters, spares, faults, ...groups } = parameters;
  return [
    `seed ${seed}, ${events} events, ${voters} voters and ${spares} spare nodes`,
    `faults: ${[...faults].join(' ') || 'none'}`,
    ...Object.entries(groups).map(([name, group]) => `${name}: ${JSON.stringify(group)}`),
  ];
}
