import { Administrator, readOnlyRules } from './administrator.js';
import { Program } from './program/program.js';
import { tasksOf } from './program/tasks.js';
import type { World } from './world.js';
import { delayMsMax, requestFaults } from './world/connection.js';
import type { Dice } from './world/dice.js';
import { rotatedTokenNames, tokenNames } from './world/tokens.js';

const faultKinds = [
  'outage',
  'cutConnections',
  'silenceConnections',
  'delayConnections',
  'stop',
  'suspend',
  'freezeBetweenAttempts',
  'kill',
  'close',
  'fillStore',
  'narrowToken',
  'removeLock',
  'restore',
  'rebuild',
  'lateToken',
  'slowResponses',
] as const;

/** No run of the workload `services` leaves these out. */
const serviceFaultKinds = ['lateToken', 'slowResponses', 'editInstance', 'partition'] as const;

type FaultKind = (typeof faultKinds | typeof serviceFaultKinds)[number];

/** These count themselves, if they find something to hit. */
const conditionalKinds: readonly FaultKind[] = [
  'freezeBetweenAttempts',
  'restore',
  'removeLock',
  'lateToken',
  'editInstance',
];

/** Longer than every idempotency record of a write with the default timeout. */
const freezeMsMax = 60_000;

const freezeUnderLockChance = 0.1;
const outageAfterJobChance = 0.3;

/** Starts the programs, and injects faults into them, the network and the cluster. */
export class Faults {
  /** All that have started, also those that have exited or were killed. */
  readonly programs: Program[] = [];
  private readonly administrator: Administrator;

  /** The faults that have begun; null while none may begin. */
  private episodes: Promise<void>[] | null = null;

  /** Not shared with the network and the programs, so that a seed keeps its faults when the client changes. */
  private readonly dice: Dice;

  constructor(private readonly world: World) {
    this.dice = world.dice.fork();
    this.administrator = new Administrator(world, this.dice.fork());
    tokenNames.forEach((name) => {
      this.start(name);
    });
  }

  get running(): Program[] {
    return this.programs.filter(({ isRunning, process }) => isRunning && process.state !== 'dead');
  }

  /** Begins faults for `ms`. Resolves when the last one has ended. */
  async inject(ms: number): Promise<void> {
    const { world, dice } = this;
    const { clock } = world;
    const required = world.workload === 'services' ? serviceFaultKinds : [];
    // Runs that leave out some kinds reach states which the others would cut short.
    const kinds = ['outage', ...required, ...faultKinds.filter(() => dice.chance(0.5))] as const;
    const pauseMsMax = dice.pick([4000, 10_000]);
    const episodes = [clock.sleep(dice.range(0, ms / 8)).then(() => this.administrator.saveBackup())];
    this.episodes = episodes;
    world.noise = dice.pick([0, 0.03, 0.15]);
    for (const untilMs = clock.nowMs + ms; clock.nowMs < untilMs;) {
      await clock.sleep(dice.range(1, pauseMsMax));
      const targets = this.running.filter(({ process }) => process.state === 'running');
      const own = dice.fork();
      if (targets.length > 0) {
        episodes.push(this.begin(own.pick(kinds), own.pick(targets), own));
      }
    }
    world.noise = 0;
    this.episodes = null;
    await Promise.all(episodes);
  }

  private start(tokenName: string): void {
    const program = new Program(this.world, `${tokenName}${this.programs.length}`, tokenName);
    this.programs.push(program);
    program.transport.onBatchUnderLock = (cut) => {
      if (this.episodes !== null && this.world.dice.chance(freezeUnderLockChance)) {
        this.episodes.push(this.freezeUnderLock(program, cut));
      }
    };
    program.onJobDone = () => {
      if (this.episodes !== null && this.world.workload === 'mixed' && this.world.dice.chance(outageAfterJobChance)) {
        this.episodes.push(this.outageAfterJob(program));
      }
    };
    for (const start of tasksOf[this.world.workload]) {
      start(program);
    }
  }

  private begin(kind: FaultKind, program: Program, dice: Dice): Promise<void> {
    const { report } = this.world;
    const { administrator } = this;
    const lengthMs = dice.scale(500, 30_000);
    report.trace(`fault: ${kind} at ${program.name}`);
    if (kind !== 'outage' && !conditionalKinds.includes(kind)) {
      report.count(kind);
    }
    const faults: Record<FaultKind, () => unknown> = {
      outage: () => this.outage(dice.chance(0.3) ? this.running : [program], lengthMs, dice),
      cutConnections: () => {
        program.transport.disturb('cut');
      },
      silenceConnections: () => {
        program.transport.disturb('silence');
      },
      delayConnections: () => {
        program.transport.disturb(dice.scale(100, delayMsMax));
      },
      stop: () => this.freeze(program, 'stop', dice.scale(200, freezeMsMax)),
      suspend: () => this.freeze(program, 'suspend', dice.scale(200, freezeMsMax)),
      freezeBetweenAttempts: () => this.freezeBetweenAttempts(program, dice),
      kill: () => {
        program.process.kill();
        program.transport.disturb(dice.pick(['cut', 'silence'] as const));
        this.start(program.tokenName);
      },
      close: () => {
        void program.exit(dice.pick(['close', 'close', 'abort'] as const));
        this.start(program.tokenName);
      },
      fillStore: () => administrator.fillStore(lengthMs),
      narrowToken: () =>
        dice.chance(0.5)
          ? this.loseResponses(program).then(() =>
              administrator.narrowToken(program.tokenName, lengthMs, readOnlyRules),
            )
          : administrator.narrowToken(program.tokenName, lengthMs),
      removeLock: () => administrator.removeLock(),
      restore: () => administrator.restore(),
      rebuild: () =>
        dice.chance(0.5) ? this.loseResponses(program).then(() => administrator.rebuild()) : administrator.rebuild(),
      lateToken: () => administrator.renewTokenLate(dice.pick(rotatedTokenNames), lengthMs),
      slowResponses: () => this.slowDown(program, dice),
      editInstance: () => administrator.editInstance(),
      partition: () => this.partition(dice),
    };
    return Promise.resolve(faults[kind]()).then(() => undefined);
  }

  /** One fault hits all new requests of these programs. */
  private async outage(programs: readonly Program[], ms: number, dice: Dice): Promise<void> {
    const { clock, report } = this.world;
    const fault = dice.pick([...requestFaults, 'proxyRefusal'] as const);
    const cutsConnections = dice.chance(0.5);
    report.trace(`outage: ${fault} for ${ms} ms at ${programs.map(({ name }) => name).join()}`);
    for (const { transport } of programs) {
      transport.outage = fault;
      if (cutsConnections) {
        transport.disturb('cut');
      }
    }
    await clock.sleep(ms);
    for (const { transport } of programs) {
      transport.outage = null;
    }
  }

  /** Keeps a run from being recorded, for longer than the timeout of that write. A random outage seldom begins at this moment. */
  private outageAfterJob(program: Program): Promise<void> {
    this.world.report.count('outageAfterJob');
    return this.outage([program], program.timeoutMs + 1000, this.world.dice);
  }

  /** Leaves writes that have taken effect, and whose retries meet the next fault. */
  private async loseResponses({ transport }: Program): Promise<void> {
    transport.outage = 'cutResponse';
    await this.world.clock.sleep(2000);
    transport.outage = null;
  }

  /** All programs lose the store until their registrations have expired, and return at slightly different times. */
  private async partition(dice: Dice): Promise<void> {
    const ms = dice.range(7000, 10_000);
    await Promise.all(
      this.running.map(async ({ transport }) => {
        transport.outage = 'refuseConnection';
        transport.disturb('cut');
        await this.world.clock.sleep(ms + dice.range(0, 1000));
        transport.outage = null;
      }),
    );
  }

  /** Delays all responses, or spares GET requests as a slow disk would, for long enough that a lease could expire. */
  private async slowDown({ transport, name }: Program, dice: Dice): Promise<void> {
    const { clock, report } = this.world;
    const lagMs = dice.range(1000, 4500);
    transport.slowness = { getMs: dice.pick([0, lagMs]), otherMs: lagMs };
    report.trace(`slow responses at ${name}: ${JSON.stringify(transport.slowness)}`);
    await clock.sleep(dice.range(8000, 20_000));
    transport.slowness = null;
  }

  private async freeze({ process, name }: Program, kind: 'stop' | 'suspend', ms: number): Promise<void> {
    const { report, locks } = this.world;
    if (process.state === 'running') {
      report.trace(`${name} freezes by ${kind} for ${ms} ms`);
      await process.freeze(kind, ms, () => {
        report.trace(`${name} resumes`);
        locks.readSignals();
      });
    }
  }

  /** Breaks a batch, and freezes its process for a time that can end the lock but not the timeout. */
  private async freezeUnderLock(program: Program, cut: () => void): Promise<void> {
    const { clock, dice, report } = this.world;
    await clock.sleep(0);
    report.count('freezeUnderLock');
    cut();
    if (program.process.state === 'running') {
      // Nobody reads the signals when it resumes and no other call fails, so the batch has to look at the clock by itself.
      await program.process.freeze(dice.pick(['stop', 'suspend'] as const), dice.range(3000, 8000), () => undefined);
    }
  }

  /** A random freeze seldom hits the short pause before a write is sent again, so this one waits for it. */
  private async freezeBetweenAttempts(program: Program, dice: Dice): Promise<void> {
    const { clock, report } = this.world;
    const { transport } = program;
    const failed = new Promise<boolean>((resolve) => {
      transport.onUnclearWrite = () => {
        resolve(true);
      };
    });
    transport.outage = 'cutResponse';
    const hasFailed = await Promise.race([failed, clock.sleep(3000).then(() => false)]);
    transport.outage = null;
    if (hasFailed) {
      await clock.sleep(0);
      report.count('freezeBetweenAttempts');
      await this.freeze(program, dice.pick(['stop', 'suspend'] as const), dice.range(freezeMsMax / 2, freezeMsMax));
    }
  }
}
