import type {
  Actor,
  BatchWrite,
  Command,
  CommandResult,
  Condition,
  Fence,
  Lifetime,
  Operation,
  Rule,
  Schema,
  Transaction,
  TransactionCondition,
  Value,
} from '../../../src/state-machine/index.js';
import * as make from './builders.js';
import type { Dice } from './dice.js';
import { attach, bind, bytesChunk, commitWith, detach, identity, schema } from './level-6/builders.js';
import { changeRules, keepAlive } from './level-8/builders.js';
import type { Log } from './log.js';

/** U+E000 to U+FFFF sort after surrogate pairs in UTF-16, and before them in UTF-8. */
const names = ['1', '2', '3', 'é', '\ue000', '\uffff', '\u{1f418}', '\u{10ffff}x', '"\\\n', 'long'.repeat(30)];
const folders = ['a/', 'a/b/', 'b/', '\u{1f418}/', '\ufffd/'];
const prefixes = [...folders, 'a', 'a/\ue000', 'b/\u{10ffff}', 'locks/', 'locks/x/', 'none/', ''];
const lockNames = ['locks/x', 'locks/\ue000', 'locks/\u{1f418}'];
const values = ['1', '1.0', '"é"', '"\\u00e9"', 'null', '{"a":1,"b":[2]}', '{ "b": [2], "a": 1 }'];
/** In hexadecimal. `31` is also the JSON text `1`. */
const bytesValues = ['', '00', '31', 'fffe', 'c328ff', '80'.repeat(400)];
const leaseIds = [1, 2, 3, 4, 5, 6, Number.MAX_SAFE_INTEGER];
const ttlsMs = [1000, 3000, 10_000, 60_000];

/** Two tokens share a name. */
export const clients: readonly Actor[] = [make.actor('ann'), make.actor('bob'), { tokenId: 'ann2', tokenName: 'ann' }];

/** Two subjects share a token, and one subject has two tokens. */
export const identities: readonly Actor[] = [identity('team', 'eve'), identity('team', 'joe'), identity('own', 'eve')];

/**
 * Draws commands on few keys, leases and locks, so that they often meet.
 *
 * What a level adds must not use the dice below that level, or the recorded logs change.
 */
export class RandomCommands {
  /** The highest level whose commands are drawn. */
  level = 0;
  private readonly fences = new Map<string, number>();
  private readonly grantedLeases = [1];
  private readonly places: [name: string, lease: number][] = [['locks/x', 1]];
  private restoreSteps: Command[] = [];

  constructor(
    private readonly dice: Dice,
    private readonly log: Pick<Log, 'revision'>,
  ) {}

  next(): Command {
    const kinds: [level: number, weight: number, draw: () => Command][] = [
      [0, 20, () => this.put()],
      [0, 6, () => ({ kind: 'delete', key: this.key(), condition: this.condition() })],
      [0, 2, () => make.removePrefix(this.dice.pick(prefixes))],
      [0, 3, () => this.restore()],
      [1, 1, () => make.level(this.dice.below(2), this.dice.pick([0, 0, 0, 7]))],
      [2, 14, () => ({ kind: 'transaction', ...this.transaction(1) })],
      [2, 1, () => make.history(this.dice.pick([0, 300, 2000, 20_000, 1_000_000]), this.log.revision)],
      [3, 14, () => this.leaseCommand()],
      [3, 32, () => this.lockCommand()],
      [4, 5, () => this.tokenCommand()],
      [5, 3, () => this.quotaCommand()],
      [6, 14, () => this.singlePut(this.bytes())],
      [6, 24, () => this.batch()],
      [6, 8, () => (this.dice.chance(55) ? attach(this.schema()) : detach(this.schema().scope))],
      [6, 3, () => this.bindingCommand()],
      [7, 10, () => ({ ...make.put(this.key(), this.value()), lifetime: { ifCreated: this.lifetime() } })],
      [7, 20, () => attach(schema({ key: this.key() }))],
      [8, 20, () => keepAlive(...this.grantedLeases.slice(-6))],
      [8, 10, () => changeRules(this.dice.pick([...clients, ...identities]), this.rules())],
    ];
    const allowed = kinds.filter(([level]) => level <= this.level);
    let rest = this.dice.below(allowed.reduce((sum, [, weight]) => sum + weight, 0));
    return allowed.find(([, weight]) => (rest -= weight) < 0)?.[2]() ?? make.expireLeases;
  }

  /** Remembers fences, leases and waiters for later commands. */
  observe(command: Command, result: CommandResult): void {
    if (result.kind === 'leased' || result.kind === 'locked') {
      this.grantedLeases.push(result.lease);
    }
    if (command.kind === 'lock' && command.step === 'acquire') {
      this.places.push([command.name, command.lease]);
      if (result.kind === 'locked') {
        this.fences.set(command.name, result.fence);
      }
    }
  }

  fence(): Fence {
    const lock = this.dice.pick(lockNames);
    return { lock, fence: this.dice.chance(85) ? (this.fences.get(lock) ?? 1) : this.log.revision };
  }

  rules(): Rule[] {
    const { dice } = this;
    const rule = (): Rule =>
      dice.chance(20)
        ? { access: 'write', key: this.key() }
        : { access: dice.pick(['read', 'write', 'write']), prefix: dice.pick(prefixes) };
    return dice.chance(10) ? [{ access: 'admin' }] : [{ access: 'write', prefix: 'locks/' }, ...dice.some(6, rule)];
  }

  boundToken(id: string): Command {
    const binding = id === 'team' ? { issuer: 'sso', group: 'team' } : { issuer: 'sso', subject: 'eve' };
    return bind(id, binding, this.rules());
  }

  private key(): string {
    const { dice } = this;
    return dice.chance(5) ? make.holderKey(...this.place()) : dice.pick(folders) + dice.pick(names);
  }

  private value(): Uint8Array {
    return this.dice.chance(20) ? make.padded(2 + this.dice.below(900)) : Buffer.from(this.dice.pick(values));
  }

  private bytes(): Value {
    return { value: Buffer.from(this.dice.pick(bytesValues), 'hex'), isBytes: true };
  }

  private jsonOrBytes(): Value {
    return this.level >= 6 && this.dice.chance(40) ? this.bytes() : { value: this.value() };
  }

  private lease(): number {
    return this.dice.pick(this.dice.chance(75) ? this.grantedLeases.slice(-3) : leaseIds);
  }

  private place(): [name: string, lease: number] {
    return this.dice.pick(this.places.slice(-5));
  }

  private recentRevision(): number {
    return Math.max(0, this.log.revision - this.dice.below(8));
  }

  private lifetime(): Lifetime | undefined {
    if (this.level < 3 || this.dice.chance(55)) {
      return undefined;
    }
    return this.dice.chance(60) ? { lease: this.lease() } : { ttlMs: this.dice.pick(ttlsMs) };
  }

  private condition(): Condition | null {
    const conditions: Condition[] = [
      { kind: 'ifNoneMatch' },
      { kind: 'ifMatch', modRevision: null },
      { kind: 'ifMatch', modRevision: this.recentRevision() },
    ];
    return this.dice.chance(30) ? this.dice.pick(conditions) : null;
  }

  private put(): Command {
    const keys = new Set([this.key(), ...this.dice.some(this.dice.pick([0, 0, 5]), () => this.key())]);
    const entries = [...keys].map((key) => ({ key, value: this.value() }));
    return { kind: 'put', entries, condition: keys.size === 1 ? this.condition() : null, lifetime: this.lifetime() };
  }

  /** Some write a key twice, and are malformed. */
  private transaction(depth: number): Transaction {
    const { dice } = this;
    return {
      if: dice.some(2, () => this.comparison()),
      then: dice.some(4, () => this.operation(depth)),
      else: dice.some(3, () => this.operation(depth)),
    };
  }

  private comparison(): TransactionCondition {
    const { dice } = this;
    const [key, is] = [this.key(), dice.pick(['=', '!='] as const)];
    switch (dice.below(this.level < 3 ? 3 : 5)) {
      case 0:
        return { key, field: 'value', is, ...this.jsonOrBytes() };
      case 1:
        return { key, field: 'version', is: dice.pick(['=', '!=', '<', '>']), number: dice.below(3) };
      case 2: {
        const field = dice.pick(['createRevision', 'modRevision'] as const);
        return { key, field, is: dice.pick(['=', '!=', '<', '>']), number: this.recentRevision() };
      }
      case 3:
        return { key, field: 'lease', is, number: dice.pick([0, this.lease()]) };
      default: {
        const { lock, fence } = this.fence();
        return { key: lock, field: 'fence', is, number: fence };
      }
    }
  }

  private operation(depth: number): Operation {
    const { dice } = this;
    const op = dice.pick(['put', 'put', 'put', 'delete', 'get', 'get', 'list', 'list', 'deletePrefix', 'txn'] as const);
    switch (op) {
      case 'put':
        return { op, key: this.key(), ...this.jsonOrBytes(), lifetime: this.lifetime() };
      case 'deletePrefix':
        return { op, prefix: dice.pick(prefixes.slice(1, -1)) };
      case 'list': {
        const after = dice.chance(30) ? this.key() : null;
        return { op, prefix: dice.pick(prefixes), after, limit: dice.pick([1, 3, 100]), keysOnly: dice.chance(40) };
      }
      case 'txn':
        return depth < 3 ? { op, ...this.transaction(depth + 1) } : make.list('');
      default:
        return { op, key: this.key() };
    }
  }

  /** The steps of one restore come in order, but some are skipped or repeated. */
  private restore(): Command {
    const { dice } = this;
    if (this.restoreSteps.length === 0) {
      const id = dice.pick(['r1', 'r2']);
      this.restoreSteps = [
        make.beginRestore(id, dice.pick([0, 3, 500, 500, 500])),
        (this.level >= 6 ? bytesChunk : make.chunk)(id, 0, ['a/1', 'a/\uffff', 'a/\u{1f418}']),
        make.chunk(id, 1, dice.chance(85) ? ['b/1', 'b/2'] : ['b/2', 'b/1']),
        dice.chance(80) ? this.commit(id) : { kind: 'restore', id, step: 'abort' },
      ];
    }
    const [step = make.commit('r1', 0, 0)] = this.restoreSteps;
    this.restoreSteps.splice(0, dice.pick([0, 1, 1, 1, 1, 1, 1, 1, 1, 2]));
    return step;
  }

  private commit(id: string): Command {
    return this.level >= 6 && this.dice.chance(70)
      ? commitWith(
          id,
          { chunkCount: 2, keyCount: 5 },
          this.dice.some(3, () => this.schema()),
        )
      : make.commit(id, 2, 5);
  }

  private leaseCommand(): Command {
    const { dice } = this;
    const granted = make.grant(dice.pick(leaseIds), dice.pick(ttlsMs));
    const keptAlive: Command = { kind: 'lease', step: 'keepAlive', ids: dice.some(3, () => this.lease()) };
    return dice.pick([granted, granted, keptAlive, make.revoke(this.lease()), make.expireLeases, make.expireLeases]);
  }

  private lockCommand(): Command {
    const { dice } = this;
    const step = dice.pick(['new', 'new', 'new', 'again', 'again', 'renew', 'leave', 'release', 'release'] as const);
    switch (step) {
      case 'new':
        return this.acquire(dice.pick(lockNames), dice.chance(50) ? this.lease() : 100 + dice.below(1000));
      case 'again':
        return this.acquire(...this.place());
      case 'renew':
        return make.renew(...dice.some(4, () => this.place()));
      case 'leave':
        return make.leave(...this.place(), dice.below(3));
      case 'release': {
        const { lock, fence } = this.fence();
        return make.release(lock, fence);
      }
    }
  }

  private acquire(name: string, lease: number): Command {
    const { dice } = this;
    const waits = dice.chance(75);
    const isLast = !waits && this.level >= 5 && dice.chance(50) ? true : undefined;
    const ttlMs = dice.chance(20) ? 0 : dice.pick(ttlsMs);
    return make.acquire(name, lease, { ttlMs, waits, isLast, asker: dice.below(3), value: this.value() });
  }

  private tokenCommand(): Command {
    const { dice } = this;
    const id = dice.pick([...clients, make.root]).tokenId;
    const created = make.createToken(dice.pick(clients), this.rules(), dice.pick([null, null, 5000]));
    return dice.pick<Command>([
      created,
      created,
      make.setRoot(dice.pick(['a', 'b']), dice.chance(50)),
      make.requireTokens(dice.chance(50)),
      { kind: 'rights', step: 'change', id, rules: this.rules() },
      { kind: 'rights', step: 'remove', id },
      { kind: 'rights', step: 'expire', nowMs: dice.pick([6000, 100_000_000]) },
    ]);
  }

  private quotaCommand(): Command {
    const { dice } = this;
    const id = dice.pick(['n1', 'n2']);
    const announced = make.announce(dice.pick([4000, 15_000, 40_000, 1_000_000]), dice.pick([0, 3000, 50_000]), id);
    return dice.pick<Command>([
      announced,
      announced,
      { kind: 'quota', step: 'forget', id },
      { kind: 'quota', step: 'expire' },
    ]);
  }

  private singlePut({ value, isBytes }: Value): BatchWrite['command'] {
    return { ...make.put(this.key(), value, this.lifetime()), condition: this.condition(), isBytes };
  }

  private batch(): Command {
    const { dice } = this;
    let position = -1;
    const writes = dice.some(6, (): BatchWrite => {
      position += dice.pick([1, 1, 1, 3]);
      const command = dice.chance(70)
        ? this.singlePut(this.jsonOrBytes())
        : { ...make.remove(this.key()), condition: this.condition() };
      return { position, command, fence: dice.chance(12) ? this.fence() : undefined };
    });
    return { kind: 'batch', writes };
  }

  private schema(): Schema {
    const { dice } = this;
    const scope = dice.chance(25) ? { key: dice.pick(['a/', 'b/1']) } : { prefix: dice.pick(prefixes) };
    return schema(scope, dice.pick(['true', '{"type":"number"}', '{ "title": "é" }']), dice.chance(30));
  }

  private bindingCommand(): Command {
    const id = this.dice.pick(identities).tokenId;
    const created = this.boundToken(id);
    return this.dice.pick<Command>([
      created,
      created,
      { kind: 'rights', step: 'change', id, rules: this.rules() },
      { kind: 'rights', step: 'remove', id },
    ]);
  }
}
