import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { CreatedToken, TokenRule } from '../../../../src/shared/protocol/tokens.js';
import { servicePrefix } from '../checks/discovery-check.js';
import { quotaBytes } from '../cluster/deployment.js';
import type { Dice } from '../kernel/dice.js';
import { editedValue } from '../program/registry.js';
import { tokenNames } from '../traffic/tokens.js';
import type { World } from '../world.js';
import { Agenda } from './agenda.js';
import { eraseKeys } from './erasing.js';

const fullRules: readonly TokenRule[] = [
  { prefix: 'data/', access: 'write' },
  { prefix: 'locks/', access: 'write' },
];

export const readOnlyRules: readonly TokenRule[] = [{ prefix: '', access: 'read' }];

const narrowRules: readonly (readonly TokenRule[])[] = [
  [{ prefix: 'data/', access: 'write' }],
  [{ prefix: 'locks/', access: 'write' }],
  readOnlyRules,
  [{ prefix: 'other/', access: 'write' }],
];

/** They always have a limit, so that their totals are checked in every run. The first covers the second. */
const limitedPrefixes = ['data/', 'data/1', 'locks/'];
const roomyKeysMax = 1_000_000;

/** What the operator does to keys, locks and tokens. */
export class Administrator {
  readonly agenda: Agenda;
  /** The number of calls of `restore`. */
  restoreCount = 0;
  private backup: Buffer | undefined;

  constructor(
    private readonly world: World,
    private readonly dice: Dice,
  ) {
    this.agenda = new Agenda(world);
  }

  /** Gives a new epoch room and the programs' tokens. Call it within an action of the agenda. */
  async provision(): Promise<void> {
    const { operator, tokens, permissions } = this.world;
    await this.makeRoom();
    for (const name of tokenNames) {
      if (this.hasToken(tokens.idOf(name))) {
        await this.allow(name, fullRules);
      } else {
        const body = { name, rules: fullRules };
        const { token } = await operator.insist((client) => client.request<CreatedToken>('POST', '/token', { body }));
        tokens.replace(name, token);
        permissions.confirm(tokens.idOf(name), fullRules);
      }
    }
  }

  /** Fills the quota, and sometimes also the reserve for leases, for `ms`. */
  fillStore(ms: number): void {
    const { operator } = this.world;
    const fill = async (): Promise<void> => {
      for (let bytes = quotaBytes / 32; bytes >= 1;) {
        const [key, value] = [`ballast/${this.dice.uint32()}`, 'x'.repeat(bytes)];
        bytes /= (await operator.attempt((client) => client.put(key, value, { timeoutMs: 500 }))) ? 1 : 4;
      }
      for (let leases = this.dice.pick([0, 4]); leases > 0; leases -= 1) {
        await operator.attempt((client) => client.request('POST', '/lease', { body: { ttl: `${ms}ms` } }));
      }
    };
    this.agenda.addTemporary('fillStore', ms, fill, () => this.makeRoom());
  }

  /** Limits a prefix to less than it has, for `ms`. */
  fillPrefix(ms: number): void {
    const [prefix, body] = [this.dice.pick(limitedPrefixes), this.dice.pick([{ maxKeys: 1 }, { maxBytes: 1 }])];
    this.agenda.addTemporary(
      'fillPrefix',
      ms,
      () => this.limit(prefix, body),
      () => this.makeRoom(),
    );
  }

  narrowToken(name: string, ms: number, rules = this.dice.pick(narrowRules)): void {
    const widen = (): Promise<void> => this.allow(name, fullRules);
    this.agenda.addTemporary(`narrowToken ${name}`, ms, () => this.allow(name, rules), widen);
  }

  /** Revokes a token, and gives its successor to the programs only after `ms`. */
  renewTokenLate(name: string, ms: number): void {
    const { operator, tokens, permissions, report } = this.world;
    const revoke = async (): Promise<void> => {
      const [former, body] = [tokens.idOf(name), { name, rules: fullRules }];
      const created = await operator.attempt((client) => client.request<CreatedToken>('POST', '/token', { body }));
      if (created !== undefined) {
        report.count('lateToken');
        tokens.addVersion(name, created.token);
        permissions.confirm(created.id, fullRules);
        await permissions.track(former, [], () =>
          operator.until(
            () => !this.hasToken(former),
            () => operator.attempt((client) => client.request('DELETE', `/token/${former}`)),
          ),
        );
      }
    };
    this.agenda.addTemporary(`lateToken ${name}`, ms, revoke, () => {
      tokens.deploy(name);
      return Promise.resolve();
    });
  }

  /** Deletes the key of an instance, or overwrites it without its lease. */
  editInstance(): void {
    void this.agenda.add('editInstance', async () => {
      const { epoch, operator, report } = this.world;
      const keys = [...epoch.itemsAt(servicePrefix).keys()];
      if (keys.length > 0) {
        const key = this.dice.pick(keys);
        report.count('editInstance');
        await operator.attempt((client) => (this.dice.chance(0.7) ? client.put(key, editedValue) : client.delete(key)));
      }
    });
  }

  /** Takes a lock from its holder: by releasing it, by deleting its key, or by revoking its lease. */
  removeLock(): void {
    void this.agenda.add('removeLock', async () => {
      const { locks, operator, report } = this.world;
      if (locks.current().length > 0) {
        const { name, key, fence } = this.dice.pick(locks.current());
        const paths = [`/lock/${name}?fence=${fence}`, `/key/${key}`, `/lease/${key.slice(name.length + 1)}`];
        locks.targetedKeys.add(key);
        report.count('removeLock');
        await operator.attempt((client) => client.request('DELETE', this.dice.pick(paths)));
      }
    });
  }

  erase(): void {
    void this.agenda.add('erase', () => eraseKeys(this.world, this.dice));
  }

  saveBackup(): void {
    void this.agenda.add('backup', async () => {
      await this.makeRoom();
      this.backup = await this.world.operator.attempt(async (client) => buffer((await client.backup()).bytes));
    });
  }

  restore(): void {
    void this.agenda.add('restore', () => this.restoreNow());
  }

  /** Call it within an action of the agenda. */
  async restoreNow(): Promise<void> {
    const { backup } = this;
    if (backup !== undefined) {
      this.restoreCount += 1;
      await this.world.operator.attempt((client) => client.restore(() => Readable.from([backup])));
    }
  }

  /** Whether a restore has begun, and its backup has this text. */
  mayRestore(text: string): boolean {
    return this.restoreCount > 0 && this.backup?.includes(text) === true;
  }

  private allow(name: string, rules: readonly TokenRule[]): Promise<void> {
    const { operator, tokens, permissions } = this.world;
    return permissions.track(tokens.idOf(name), rules, () =>
      operator.insist((client) => client.request('PATCH', `/token/${tokens.idOf(name)}`, { body: { rules } })),
    );
  }

  private hasToken(id: string): boolean {
    return this.world.epoch.store.peek().auth.tokens.find(id) !== undefined;
  }

  private limit(prefix: string, body: object): Promise<unknown> {
    return this.world.operator.insist((client) => client.request('PUT', `/limit?prefix=${prefix}`, { body }));
  }

  private async makeRoom(): Promise<void> {
    const { epoch, operator } = this.world;
    for (const prefix of limitedPrefixes) {
      if (epoch.store.peek().limits.all.find((limit) => limit.prefix === prefix)?.maxKeys !== roomyKeysMax) {
        await this.limit(prefix, { maxKeys: roomyKeysMax });
      }
    }
    // One at a time, because the checks learn of changes from the history.
    for (const key of epoch.itemsAt('ballast/').keys()) {
      await operator.insist((client) => client.delete(key));
    }
  }
}
