import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { setAside } from '../../../src/storage/set-aside.js';
import type { DamageFixture } from './damage-fixture.js';
import { append, entries, hardState, metadata, places, takeSnapshot } from './samples.js';
import { erase, eraseIndex, fill, idOf, keyA, keyB, started, verified } from './secret-data.js';
import type { StartedStores } from './store-fixture.js';
import { watchDrivers, watchStatements } from './watch-statements.js';
import type { AroundStatement } from './watch-statements.js';

const whole = { firstIndex: 1, snapshotIndex: 6 };

/** Encryption and purging, whatever the database. */
export function describeProtection(name: string, create: () => DamageFixture): void {
  let fixture: DamageFixture;

  const startAndFill = async (keys?: readonly string[]) => {
    const stores = await started(fixture.start(keys));
    await fill(stores);
    return stores;
  };
  const store = async (keys?: readonly string[]) => (await startAndFill(keys)).log.close();
  const damageSnapshot = (id: number) =>
    fixture.change('snapshot', `UPDATE snapshot_chunk SET data = ${fixture.flipped('data')} WHERE snapshot_id = ${id}`);

  describe(`${name}: protection`, () => {
    beforeEach(() => {
      fixture = create();
    });

    afterEach(() => fixture.remove());

    it('encrypts, rotates and decrypts at a start, and leaves no plaintext in between', async () => {
      await store();
      const seen = [await fixture.shows('CANARY')];
      for (const keys of [[keyA], [keyB, keyA], [keyB], ['none', keyB], []]) {
        const stores = fixture.start(keys);
        expect(await verified(stores)).toEqual(whole);
        expect(stores.log.protection).toEqual({
          encryptionKey: idOf(keys[0] ?? 'none'),
          erasedIndex: 0,
          hasRemnants: false,
          remnants: [],
          needsOperator: false,
        });
        seen.push(await fixture.shows('CANARY'));
      }
      expect(seen).toEqual([true, false, false, false, true, true]);
    });

    it('writes no plaintext with a key, also when a conflict splits a batch', async () => {
      const { log } = await startAndFill([keyA]);
      await log.write(append(entries({ first: 10, last: 12 })));
      await log.write(append(entries({ first: 12, last: 12, term: 2 }), hardState(2, 9)));
      expect([await fixture.shows('CANARY'), await fixture.shows('11@1')]).toEqual([false, false]);
      await log.close();
      expect(places((await fixture.start([keyA]).log.open('n1')).entries)).toMatch(/ 10@1 11@1 12@2$/);
    });

    it.each([[[keyB]], [['none']], [['none', keyB]], [undefined]])(
      'refuses the keys %j as such, and changes nothing',
      async (keys) => {
        await store([keyA]);
        const before = await fixture.content();

        const message = expect.stringMatching(`^the data are encrypted with key ${idOf(keyA)}, .*Nothing is damaged`);
        await expect(fixture.start(keys).log.open('n1')).rejects.toMatchObject({
          code: 'KEY',
          isOutage: false,
          message,
        });
        expect([await fixture.content(), fixture.warnings]).toEqual([before, []]);
      },
    );

    it('takes damage under the right key for damage, and converts nothing', async () => {
      await store([keyA]);
      await fixture.change('log', `UPDATE log_batch SET payload = ${fixture.flipped('payload')} WHERE first_index = 7`);
      const before = await fixture.content();

      await expect(verified(fixture.start([keyB, keyA]))).rejects.toMatchObject({ code: 'CORRUPT' });
      expect(await fixture.content()).toEqual(before);
    });

    it.each([
      ['newest', 3, 2],
      ['older', 2, 6],
    ])(
      'converts the intact snapshot if the %s one is damaged, and keeps nothing of that',
      async (_which, id, snapshotIndex) => {
        await store();
        await damageSnapshot(id);

        expect(await verified(fixture.start([keyA]))).toEqual({ firstIndex: 1, snapshotIndex });
        expect(await verified(fixture.start([keyA]))).toEqual({ firstIndex: 1, snapshotIndex });
        expect(await fixture.shows('CANARY')).toBe(false);
      },
    );

    it('keeps a snapshot that follows a damaged one, its conversion and an outage', async () => {
      await store();
      await damageSnapshot(3);
      const stores = await started(fixture.start([keyA]));
      await started(stores);
      await takeSnapshot(stores.snapshots, 9);

      expect((await stores.snapshots.latest())?.lastIncludedIndex).toBe(9);
    });

    it('purges a batch that a conflict cuts at the same time', async () => {
      const { log, snapshots } = await started(fixture.start());
      await log.write(append(entries({ first: 1, last: 9 }), hardState(1, eraseIndex)));
      await takeSnapshot(snapshots, eraseIndex);
      let conflict: Promise<void> | undefined;
      const around: AroundStatement = (run, sql) => {
        if (sql.includes('log_batch')) {
          conflict ??= Promise.resolve().then(() =>
            log.write(append(entries({ first: 6, last: 6, term: 2 }), hardState(2, eraseIndex))),
          );
        }
        return run();
      };

      const unwatch = watchDrivers();
      await watchStatements(around, () => log.purge(eraseIndex)).finally(unwatch);
      await conflict;

      expect(places((await log.open('n1')).entries)).toBe('6@2');
    });

    it('purges exactly through an entry inside a batch, with older snapshots and free space', async () => {
      const { log } = await startAndFill();
      await erase({ log });

      expect([await fixture.shows('CANARY-OLD'), await fixture.shows('CANARY-NEW')]).toEqual([false, true]);
      await log.close();
      const again = fixture.start();
      expect(await verified(again)).toEqual({ firstIndex: eraseIndex + 1, snapshotIndex: 6 });
      expect([log.protection, again.log.protection]).toMatchObject(
        Array(2).fill({ erasedIndex: eraseIndex, hasRemnants: false }),
      );
    });

    it.each<[string, (stores: StartedStores) => Promise<StartedStores>]>([
      ['the next start', ({ log }) => log.close().then(() => started(fixture.start()))],
      ['a turn', (stores) => stores.log.scrub(null).then(() => stores)],
    ])('leaves the scrub of a large table to %s', async (_when, finish) => {
      const stores = await startAndFill();
      const { log, snapshots } = stores;
      await takeSnapshot(snapshots, 9, { chunks: Array.from({ length: 33 }, () => new Uint8Array(2 ** 20)) });

      await log.purge(eraseIndex);
      await log.scrub({ text: 'it is too large', needsOperator: true });
      expect(log.protection).toMatchObject({
        erasedIndex: eraseIndex,
        hasRemnants: true,
        remnants: [expect.stringMatching(/its snapshots .*: it is too large$/)],
        needsOperator: true,
      });
      expect((await finish(stores)).log.protection).toMatchObject({
        hasRemnants: false,
        remnants: [],
        needsOperator: false,
      });
      expect(await fixture.shows('CANARY-OLD')).toBe(false);
    });

    it('reports no erase before its scrub, or else with the reason for its remnants', async () => {
      const stores = await startAndFill();

      expect([await stores.log.purge(eraseIndex), stores.log.protection?.erasedIndex]).toEqual([true, 0]);
      expect((await started(stores)).log.protection).toMatchObject({
        erasedIndex: eraseIndex,
        remnants: Array(2).fill(expect.stringContaining('interrupted')),
      });
    });

    it.each<[string, boolean, (stores: StartedStores) => Promise<unknown>]>([
      ['nothing else', false, () => Promise.resolve()],
      ['an earlier snapshot', true, ({ snapshots }) => takeSnapshot(snapshots, eraseIndex - 1)],
      [
        'an abandoned snapshot',
        true,
        ({ snapshots }) => snapshots.begin('received').then(() => snapshots.discard('received')),
      ],
      ['an earlier entry', true, ({ log }) => log.write(append(entries({ first: 1, last: 1 }), hardState(1, 1)))],
      ['an earlier start', true, (stores) => started(stores)],
    ])('a new member with the snapshot of an erase and %s has remnants: %s', async (_what, hasRemnants, before) => {
      const stores = await started(fixture.start());
      const { log, snapshots } = stores;
      await log.setClusterId('c1');
      await before(stores);
      await takeSnapshot(snapshots, eraseIndex);
      const later = append(entries({ first: eraseIndex + 1, last: 9 }), hardState(1, 9));
      await log.write({ ...later, reset: { index: eraseIndex, term: 1 } });

      expect(await log.purge(eraseIndex)).toBe(hasRemnants);
      expect(log.protection).toMatchObject({ erasedIndex: hasRemnants ? 0 : eraseIndex, hasRemnants: false });
    });

    it('names the data that it has set aside, once it has erased or encrypted', async () => {
      await store();
      const place = await setAside(fixture.options, 'former');
      const { log } = await startAndFill();
      const remnants = [expect.stringContaining(place)];

      expect(log.protection?.remnants).toEqual([]);
      await erase({ log });
      expect(log.protection).toMatchObject({ hasRemnants: false, remnants, needsOperator: true });
      await log.close();
      await setAside(fixture.options, 'later');
      expect((await started(fixture.start([keyA]))).log.protection).toMatchObject({ erasedIndex: 0, remnants });
    });

    it('leaves a purge unfinished while a snapshot is being received, and finishes it afterwards', async () => {
      const { log, snapshots } = await startAndFill();
      const chunk = Buffer.from('CANARY-OLD');
      await snapshots.begin('received');
      await snapshots.write('received', 0, new Uint8Array(chunk));

      await erase({ log });
      expect(log.protection).toMatchObject({ erasedIndex: 0, remnants: [expect.stringContaining('partly received')] });
      await snapshots.commit('received', metadata(3, [chunk]));
      await erase({ log });
      expect([log.protection?.erasedIndex, await fixture.shows('CANARY-OLD')]).toEqual([eraseIndex, false]);
    });
  });
}
