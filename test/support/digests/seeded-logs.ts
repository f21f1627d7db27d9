import type { Actor, Command, SchemaCheck } from '../../../src/state-machine/index.js';
import * as make from './builders.js';
import { Dice } from './dice.js';
import type { Log, LogDefinition, SendOptions } from './log.js';
import { clients, identities, RandomCommands } from './random-commands.js';

interface Profile extends Pick<LogDefinition, 'idempotencyLimits'> {
  readonly seed: number;
  /** The log passes through these levels, with `count` commands at each. */
  readonly levels: readonly number[];
  readonly count: number;
  readonly revisionBump?: number;
  /** Draws the commands of level 5 whatever the level of the store is. */
  readonly exceedsLevel?: boolean;
  /** Leaves out quota commands, which soon make the store refuse most writes. */
  readonly isUnlimited?: boolean;
  /** Sent again every 40 commands, since random commands undo it. */
  readonly pinned?: Command;
}

const smallTable = { entriesMax: 12, bytesMax: 2600 };

/** Random commands of every kind. */
export const seededLogs: readonly LogDefinition[] = [
  seeded('level 0', { seed: 1, levels: [0], count: 200 }),
  seeded('level 1 with a small idempotency table', { seed: 2, levels: [1], count: 200, idempotencyLimits: smallTable }),
  seeded('level 2', { seed: 3, levels: [2], count: 250 }),
  seeded('level 3', { seed: 4, levels: [3], count: 350 }),
  seeded('level 4', { seed: 5, levels: [4], count: 350 }),
  seeded('level 5', { seed: 6, levels: [5], count: 400, pinned: make.requireTokens(false) }),
  seeded('level 5 with tokens required', { seed: 7, levels: [5], count: 300, pinned: make.requireTokens(true) }),
  seeded('level 5 at the quota', { seed: 8, levels: [5], count: 350, pinned: make.announce(9000, 2000, 'n3') }),
  seeded('levels 0 to 5', { seed: 9, levels: [0, 1, 2, 3, 4, 5], count: 60 }),
  seeded('levels 0, 3 and 5 with revision bumps', { seed: 10, levels: [0, 3, 5], count: 90, revisionBump: 1000 }),
  seeded('later commands at levels 0 and 1', { seed: 11, levels: [0, 1], count: 60, exceedsLevel: true }),
  seeded('later commands at levels 2 to 5', { seed: 12, levels: [2, 3, 4, 5], count: 60, exceedsLevel: true }),
  seeded('level 6', { seed: 13, levels: [6], count: 500, isUnlimited: true, pinned: make.requireTokens(false) }),
  seeded('level 6 with tokens required', {
    seed: 14,
    levels: [6],
    count: 400,
    isUnlimited: true,
    pinned: make.requireTokens(true),
  }),
  seeded('level 6 at the quota', { seed: 15, levels: [6], count: 400, pinned: make.announce(9000, 2000, 'n3') }),
  seeded('level 6 with a small idempotency table', {
    seed: 16,
    levels: [6],
    count: 200,
    isUnlimited: true,
    idempotencyLimits: smallTable,
  }),
  seeded('levels 5 and 6', { seed: 17, levels: [5, 6], count: 150 }),
  seeded('levels 0, 4 and 6 with revision bumps', { seed: 18, levels: [0, 4, 6], count: 90, revisionBump: 1000 }),
  seeded('levels 6 and 7', { seed: 19, levels: [6, 7], count: 350, isUnlimited: true, pinned: make.history(100_000) }),
  seeded('level 7 with little room for versions', {
    seed: 50,
    levels: [7],
    count: 500,
    isUnlimited: true,
    pinned: make.history(12_000),
  }),
  seeded('level 8', { seed: 51, levels: [8], count: 400, isUnlimited: true, pinned: make.requireTokens(false) }),
  seeded('level 8 with tokens required', {
    seed: 52,
    levels: [8],
    count: 700,
    isUnlimited: true,
    pinned: make.requireTokens(true),
  }),
  seeded('level 8 at the quota', { seed: 53, levels: [8], count: 400, pinned: make.announce(9000, 2000, 'n3') }),
  seeded('level 8 with a small idempotency table', {
    seed: 54,
    levels: [8],
    count: 250,
    isUnlimited: true,
    idempotencyLimits: smallTable,
  }),
  seeded('levels 7 and 8', {
    seed: 55,
    levels: [7, 8],
    count: 250,
    isUnlimited: true,
    pinned: make.requireTokens(true),
  }),
];

/** Longer logs, for the system tier. */
export const longSeededLogs: readonly LogDefinition[] = [
  ...make.range(6).map((level) => seeded(`level ${level}`, { seed: 20 + level, levels: [level], count: 3000 }, 250)),
  ...make.range(3).flatMap((run) => [
    seeded(`levels 0 to 5, run ${run}`, { seed: 30 + run, levels: make.range(6), count: 500, revisionBump: run }, 250),
    seeded(
      `level 5 at the quota, run ${run}`,
      {
        seed: 40 + run,
        levels: [5],
        count: 3000,
        pinned: make.announce(8000 * (run + 1), 2000, 'n3'),
        idempotencyLimits: run === 2 ? smallTable : undefined,
      },
      250,
    ),
  ]),
].map((definition) => ({ ...definition, name: `long ${definition.name}` }));

function seeded(name: string, profile: Profile, interval = 50): LogDefinition {
  const write = (log: Log): void => {
    const writer = new SeededWriter(log, profile);
    profile.levels.forEach((level) => {
      writer.writeLevel(level);
    });
  };
  return { name: `seeded: ${name}`, interval, idempotencyLimits: profile.idempotencyLimits, write };
}

class SeededWriter {
  private readonly dice: Dice;
  private readonly commands: RandomCommands;
  private readonly retriable: [Command, SendOptions][] = [];

  constructor(
    private readonly log: Log,
    private readonly profile: Profile,
  ) {
    this.dice = new Dice(profile.seed);
    this.commands = new RandomCommands(this.dice, log);
  }

  writeLevel(level: number): void {
    const { log, dice, commands, profile } = this;
    commands.level = profile.exceedsLevel === true ? 5 : level;
    if (level > 0) {
      log.send(make.level(level, profile.revisionBump));
    }
    if (commands.level >= 4) {
      log.send(make.setRoot());
      log.sendAll(
        clients.map((client) => make.createToken(client, commands.rules())),
        { actor: make.root },
      );
    }
    if (commands.level >= 6) {
      log.sendAll([commands.boundToken('team'), commands.boundToken('own')], { actor: make.root });
    }
    for (const index of make.range(profile.count)) {
      if (profile.pinned !== undefined && index % 40 === 0) {
        log.send(profile.pinned, { actor: make.root });
      }
      log.wait(dice.chance(2) ? dice.pick([-500, 2500, 2500, 13_000, 13_000, 600_000]) : dice.below(150));
      this.writeCommand();
    }
  }

  private writeCommand(): void {
    const { log, dice, commands, retriable } = this;
    const [command, options] = retriable.length > 0 && dice.chance(12) ? this.retry() : this.request();
    if (command.kind === 'quota' && this.profile.isUnlimited === true) {
      return;
    }
    if (dice.chance(2)) {
      const bytes = log.encode(command, options);
      log.sendBytes(
        dice.chance(70) ? bytes.subarray(0, dice.below(bytes.length)) : Buffer.concat([bytes, make.json(0)]),
      );
      return;
    }
    commands.observe(command, log.send(command, options));
    if (options.key !== undefined) {
      retriable.push([command, options]);
    }
  }

  /** The retry of a lock request is another attempt, and may propose another lease. Some retries have a new expiry. */
  private retry(): [Command, SendOptions] {
    const { dice } = this;
    const [command, earlier] = dice.pick(this.retriable.slice(-8));
    const options =
      this.commands.level >= 8 && dice.chance(40) ? { ...earlier, expiresMs: this.expiry(earlier) } : earlier;
    const attempt =
      command.kind === 'lock' && command.step === 'acquire'
        ? { ...command, asker: dice.below(3), lease: dice.pick([command.lease, 99]) }
        : command;
    return [attempt, dice.chance(20) ? { ...options, actor: this.actor() } : options];
  }

  private request(): [Command, SendOptions] {
    const { dice, commands } = this;
    const command = commands.next();
    const isForAdmin = commands.level >= 4 && ['rights', 'restore', 'schema'].includes(command.kind);
    const options = {
      key: dice.chance(35) ? `k${dice.below(80)}` : undefined,
      fingerprint: `${command.kind}${'step' in command ? command.step : ''}`,
      retentionMs: dice.pick([500, 5000, 30_000]),
      actor: isForAdmin && dice.chance(85) ? make.root : this.actor(),
      fence: commands.level >= 3 && dice.chance(7) ? commands.fence() : undefined,
      check: commands.level >= 6 && ['put', 'batch', 'transaction'].includes(command.kind) ? this.check() : undefined,
    };
    return [
      command,
      commands.level >= 8 && dice.chance(60) ? { ...options, expiresMs: this.expiry(options) } : options,
    ];
  }

  /** Most are valid. The others have just passed, or are just beyond the retention. */
  private expiry({ retentionMs = 0 }: SendOptions): number {
    const { dice, log } = this;
    return log.timeMs + dice.pick(dice.chance(85) ? [1, 300, retentionMs] : [0, retentionMs + 1]);
  }

  /** Some nodes know no schemas, or outdated ones. */
  private check(): SchemaCheck | undefined {
    const { dice, log } = this;
    const check = dice.chance(12) ? log.check(dice.below(3)) : log.check();
    return dice.chance(85) ? check : dice.pick([undefined, { ...check, digest: 1 }]);
  }

  private actor(): Actor | undefined {
    const particularRoot = { tokenId: `root.${'a'.repeat(16)}`, tokenName: 'root' };
    const actors = [undefined, make.root, make.root, make.root, particularRoot, ...clients, ...clients];
    if (this.commands.level >= 6) {
      actors.push(make.root, make.root, ...identities, ...identities);
    }
    // Level 0 has no actors, and a snapshot of level 3 does not hold the token name of a waiter.
    return [0, 3].includes(this.commands.level) ? undefined : this.dice.pick(actors);
  }
}
