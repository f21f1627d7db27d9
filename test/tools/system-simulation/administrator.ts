import type { CreatedToken, TokenRule } from '../../../src/api/tokens.js';
import { servicePrefix } from './checks/discovery-check.js';
import { dataPrefix } from './checks/watch-check.js';
import { editedValue } from './program/registry.js';
import { keyCount } from './program/writing.js';
import { quotaBytes } from './world.js';
import type { World } from './world.js';
import { fullRules } from './world/cluster.js';
import type { Dice } from './world/dice.js';

export const readOnlyRules: readonly TokenRule[] = [{ prefix: '', access: 'read' }];

const narrowRules: readonly (readonly TokenRule[])[] = [
  [{ prefix: 'data/', access: 'write' }],
  [{ prefix: 'locks/', access: 'write' }],
  readOnlyRules,
  [{ prefix: 'other/', access: 'write' }],
];

/** A rebuild writes at most so many revisions to overtake the former cluster. */
const overtakingWritesMax = 300;

/** What an operator does to the cluster, one action at a time. */
export class Administrator {
  private queue: Promise<unknown> = Promise.resolve();
  private backup: Buffer | undefined;

  constructor(
    private readonly world: World,
    private readonly dice: Dice,
  ) {}

  /** Fills the quota, and sometimes also the reserve for leases, for `ms`. */
  async fillStore(ms: number): Promise<void> {
    const { clock, dice } = this.world;
    await this.act('fillStore', async () => {
      const { cluster } = this.world;
      for (let bytes = quotaBytes / 32; bytes >= 1;) {
        const { status } = await cluster.call('PUT', `/key/ballast/${dice.uint32()}`, `"${'x'.repeat(bytes)}"`);
        bytes /= status < 300 ? 1 : 4;
      }
      for (let leases = this.dice.pick([0, 4]); leases > 0; leases -= 1) {
        await cluster.call('POST', '/lease', JSON.stringify({ ttl: `${ms}ms` }));
      }
    });
    await clock.sleep(ms);
    await this.act('emptyStore', () => this.deleteBallast());
  }

  async narrowToken(name: string, ms: number, narrowed?: readonly TokenRule[]): Promise<void> {
    const allow = (rules: readonly TokenRule[]): Promise<unknown> => {
      const { cluster } = this.world;
      return cluster.json('PATCH', cluster.pathOfToken(name), { rules });
    };
    await this.act('narrowToken', () => allow(narrowed ?? this.dice.pick(narrowRules)));
    await this.world.clock.sleep(ms);
    await this.act('widenToken', () => allow(fullRules));
  }

  /** Revokes a token, and gives its successor to the programs only after `ms`. */
  async renewTokenLate(name: string, ms: number): Promise<void> {
    const { clock, tokens, report } = this.world;
    await this.act(`revokeToken ${name}`, async () => {
      const { cluster } = this.world;
      const former = cluster.pathOfToken(name);
      const { status, body } = await cluster.call('POST', '/token', JSON.stringify({ name, rules: fullRules }));
      // A full store can refuse the successor.
      if (status < 300) {
        report.count('lateToken');
        cluster.tokens.set(name, (JSON.parse(body.toString()) as CreatedToken).token);
        tokens.replace(name);
        await cluster.json('DELETE', former);
      }
    });
    await clock.sleep(ms);
    report.trace(`administrator: deployToken ${name}`);
    tokens.deploy(name);
  }

  /** Deletes the key of an instance, or overwrites it without its lease. */
  editInstance(): Promise<void> {
    return this.act('editInstance', async () => {
      const { cluster, report } = this.world;
      const keys = [...cluster.itemsAt(servicePrefix).keys()];
      if (keys.length > 0) {
        const body = this.dice.chance(0.7) ? JSON.stringify(editedValue) : null;
        report.count('editInstance');
        await cluster.call(body === null ? 'DELETE' : 'PUT', `/key/${this.dice.pick(keys)}`, body);
      }
    });
  }

  /** Takes a lock from its holder: by releasing it, by deleting its key, or by revoking its lease. */
  removeLock(): Promise<void> {
    return this.act('removeLock', async () => {
      const { dice, locks, cluster, report } = this.world;
      if (locks.current().length > 0) {
        const grant = dice.pick(locks.current());
        const { name, key, fence } = grant;
        const paths = [`/lock/${name}?fence=${fence}`, `/key/${key}`, `/lease/${key.slice(name.length + 1)}`];
        locks.noteRemoval(grant);
        report.count('removeLock');
        await cluster.call('DELETE', dice.pick(paths));
      }
    });
  }

  saveBackup(): Promise<void> {
    return this.act('backup', async () => {
      await this.deleteBallast();
      this.backup = (await this.world.cluster.call('GET', '/backup')).body;
    });
  }

  restore(): Promise<void> {
    return this.act('restore', async () => {
      const { cluster, report } = this.world;
      if (this.backup !== undefined && (await cluster.restore(this.backup, this.noteReset.bind(this)))) {
        report.count('restore');
      }
    });
  }

  /** Replaces the cluster by an empty one at the same address. Its revisions can overtake those that clients remember. */
  rebuild(): Promise<void> {
    return this.act('rebuild', async () => {
      const { world } = this;
      const formerRevision = world.cluster.log.at(-1)?.revision ?? 0;
      await world.cluster.stop();
      this.noteReset();
      const cluster = await world.bootstrap();
      const writes = this.dice.chance(0.7) && formerRevision < overtakingWritesMax ? formerRevision + 1 : 0;
      for (let count = 0; count < writes; count += 1) {
        await cluster.json('PUT', `/key/${dataPrefix}${count % (2 * keyCount)}`, count);
      }
      await world.clock.sleep(this.dice.scale(1, 5000));
      cluster.isReachable = true;
    });
  }

  private noteReset(): void {
    const { locks, clock } = this.world;
    locks.current().forEach(locks.noteRemoval.bind(locks));
    this.world.resetMs = clock.nowMs;
  }

  private async deleteBallast(): Promise<void> {
    const { cluster } = this.world;
    // One at a time: a revision that exceeds the history would end the watch that records the log.
    for (const key of cluster.itemsAt('ballast/').keys()) {
      await cluster.json('DELETE', `/key/${key}`);
    }
  }

  private act(what: string, action: () => Promise<unknown>): Promise<void> {
    const done = this.queue.then(async () => {
      this.world.report.trace(`administrator: ${what}`);
      await action();
    });
    this.queue = done;
    return done;
  }
}
