import type { Dice } from '../kernel/dice.js';
import { readOnlyRules } from '../operator/administrator.js';
import { Program } from '../program/program.js';
import { tasksOf } from '../program/tasks.js';
import { rotatedTokenNames, tokenNames } from '../traffic/tokens.js';
import type { World } from '../world.js';
import type { ProgramFaultKind } from './kinds.js';
import { refuseRecords } from './refused-records.js';
import { delayMsMax, requestFaults } from './request-faults.js';

/** These count themselves, if they find something to hit. */
const conditionalKinds: readonly ProgramFaultKind[] = [
  'freezeBetweenAttempts',
  'restore',
  'removeLock',
  'lateToken',
  'editInstance',
  'refuseRecords',
];

/** Longer than every idempotency record of a write with the default timeout. */
const freezeMsMax = 60_000;

const freezeUnderLockChance = 0.1;
const outageAfterJobChance = 0.3;

/** Starts the programs, and injects faults into them, their connections and their data. */
export class ProgramFaults {
  /** @param onEpisode - Takes a fault that an event of a program has begun. */
  constructor(
    private readonly world: World,
    private readonly onEpisode: (episode: Promise<void>) => void,
  ) {
    tokenNames.forEach((name) => {
      this.start(name);
    });
  }

  /** Resolves when the fault has ended, or when the operator has taken it over. */
  async inject(kind: ProgramFaultKind, dice: Dice): Promise<void> {
    const { report, runningPrograms } = this.world;
    const targets = runningPrograms.filter(({ process }) => process.state === 'running');
    if (targets.length > 0) {
      const program = dice.pick(targets);
      report.headline(`fault: ${kind} at ${program.name}`);
      if (!conditionalKinds.includes(kind)) {
        report.count(kind);
      }
      await this.faultsOf(program, dice)[kind]();
    }
  }

  private start(tokenName: string): void {
    const { world } = this;
    const program = new Program(world, `${tokenName}${world.programs.length}`, tokenName);
    world.programs.push(program);
    program.transport.onBatchUnderLock = (cut) => {
      if (world.phase === 'faults' && world.dice.chance(freezeUnderLockChance)) {
        this.onEpisode(this.freezeUnderLock(program, cut));
      }
    };
    program.onJobDone = () => {
      if (world.phase === 'faults' && world.workload !== 'single' && world.dice.chance(outageAfterJobChance)) {
        this.onEpisode(this.outageAfterJob(program));
      }
    };
    for (const start of tasksOf[world.workload]) {
      start(program);
    }
  }

  private faultsOf(program: Program, dice: Dice): Record<ProgramFaultKind, () => unknown> {
    const { administrator, maintenance, durations, runningPrograms } = this.world;
    const { transport, tokenName } = program;
    const shortMs = dice.scale(500, 60_000);
    return {
      outage: () =>
        this.outage(
          dice.chance(0.3) ? runningPrograms : [program],
          dice.chance(0.8) ? shortMs : durations.draw(dice),
          dice,
        ),
      cutConnections: transport.disturb.bind(transport, 'cut'),
      silenceConnections: transport.disturb.bind(transport, 'silence'),
      delayConnections: transport.disturb.bind(transport, dice.scale(100, delayMsMax)),
      stop: () => this.freeze(program, 'stop', durations.draw(dice)),
      suspend: () => this.freeze(program, 'suspend', durations.draw(dice)),
      freezeBetweenAttempts: () => this.freezeBetweenAttempts(program, dice),
      kill: () => {
        program.process.end(dice.pick(['kill', 'powerLoss'] as const));
        this.start(tokenName);
      },
      close: () => {
        program.exit(dice.pick(['close', 'close', 'abort'] as const));
        this.start(tokenName);
      },
      fillStore: () => {
        administrator[dice.chance(0.7) ? 'fillStore' : 'fillPrefix'](shortMs);
      },
      narrowToken: async () => {
        const hasLost = await this.maybeLoseResponses(program, dice);
        administrator.narrowToken(tokenName, shortMs, hasLost ? readOnlyRules : undefined);
      },
      removeLock: administrator.removeLock.bind(administrator),
      restore: administrator.restore.bind(administrator),
      rebuild: () => this.maybeLoseResponses(program, dice).then(maintenance.rebuild.bind(maintenance, dice)),
      lateToken: administrator.renewTokenLate.bind(administrator, dice.pick(rotatedTokenNames), shortMs),
      slowResponses: () => this.slowDown(program, dice),
      erase: administrator.erase.bind(administrator),
      editInstance: administrator.editInstance.bind(administrator),
      loseStore: () => this.loseStore(dice),
      deployment: () => (dice.chance(0.5) ? this.replaceInTurn(dice) : this.replaceAll(durations.draw(dice))),
      refuseRecords: () => (this.world.workload === 'jobs' ? refuseRecords(program, dice) : undefined),
    };
  }

  /** A rolling deployment. */
  private async replaceInTurn(dice: Dice): Promise<void> {
    for (const program of this.world.runningPrograms) {
      if (this.world.runningPrograms.includes(program)) {
        this.start(program.tokenName);
        program.exit('close');
        await this.world.clock.sleep(dice.scale(100, 5000));
      }
    }
  }

  /** A deployment that stops all programs, and starts their successors after `ms`. */
  private async replaceAll(ms: number): Promise<void> {
    const { clock, report, runningPrograms } = this.world;
    report.headline(`no program runs for ${ms} ms`);
    for (const program of runningPrograms) {
      program.exit('close');
    }
    await clock.sleep(ms);
    for (const { tokenName } of runningPrograms) {
      this.start(tokenName);
    }
  }

  /** One fault hits all new requests of these programs. */
  private async outage(programs: readonly Program[], ms: number, dice: Dice): Promise<void> {
    const { clock, report } = this.world;
    const fault = dice.pick([...requestFaults, 'proxyRefusal'] as const);
    const cutsConnections = dice.chance(0.5);
    report.headline(`outage: ${fault} for ${ms} ms at ${programs.map(({ name }) => name).join()}`);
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

  /** Leaves writes that have taken effect, and whose retries meet the next fault. @returns Whether it did. */
  private async maybeLoseResponses({ transport }: Program, dice: Dice): Promise<boolean> {
    if (dice.chance(0.5)) {
      return false;
    }
    transport.outage = 'cutResponse';
    await this.world.clock.sleep(2000);
    transport.outage = null;
    return true;
  }

  /** All programs lose the store until their registrations have expired, and return at slightly different times. */
  private async loseStore(dice: Dice): Promise<void> {
    const ms = dice.range(7000, 10_000);
    await Promise.all(
      this.world.runningPrograms.map(async ({ transport }) => {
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
      report.headline(`${name} freezes by ${kind} for ${ms} ms`);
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
    report.headline(`fault: freezeUnderLock at ${program.name}`);
    report.count('freezeUnderLock');
    cut();
    // Nobody reads the signals when it resumes and no other call fails, so the batch has to look at the clock by itself.
    await program.process.freeze(dice.pick(['stop', 'suspend'] as const), dice.range(3000, 8000));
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
