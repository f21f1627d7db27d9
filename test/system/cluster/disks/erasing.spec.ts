import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { RaftdbClient } from '../../../../packages/client/src/index.js';
import type { NodeStatus } from '../../../../src/shared/protocol/cluster.js';
import { ProcessCluster, quickBootstrap } from '../../../support/cluster/process-cluster.js';
import { patienceMs, until } from '../../../support/eventually.js';
import { describeIf } from '../../../support/optional.js';
import { canStartPostgres } from '../../../support/postgres/postgres.js';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { endOf, startIn } from '../../../support/raftctl.js';
import { folderShows } from '../../../support/storage/damage-fixture.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

/** More than a member scrubs without a turn. */
const dataMib = 36;

for (const storage of ['sqlite', 'postgres']) {
  describeIf(storage === 'sqlite' || canStartPostgres())(`three nodes with large tables in ${storage}`, () => {
    const postgresFolder = temporaryFolder();
    let server: PostgresServer | undefined;
    let cluster: ProcessCluster;
    let store: RaftdbClient;

    const erase = (key: string, ...flags: string[]) =>
      endOf(
        startIn(tmpdir(), ['erase', key, '--yes', ...flags], {
          RAFTDB_ENDPOINTS: cluster.nodes.map(({ url }) => url).join(),
        }),
      );
    const statuses = () =>
      Promise.all(cluster.nodes.map(async (node) => (await node.json('/status')).body as NodeStatus));

    /** The value does not repeat itself, so that Postgres cannot compress it. */
    async function closeAccount(key: string): Promise<string> {
      const secret = randomBytes(32).toString('hex');
      await store.put(key, secret);
      await store.delete(key);
      return secret;
    }

    async function inFiles(secrets: readonly string[]): Promise<string[]> {
      await server?.query('CHECKPOINT');
      const folders = server ? [join(postgresFolder, 'data', 'base')] : cluster.nodes.map(({ dataDir }) => dataDir);
      return secrets.filter((secret) => folders.some((folder) => folderShows(folder, secret)));
    }

    beforeAll(async () => {
      server = storage === 'postgres' ? await PostgresServer.start({ folder: postgresFolder }) : undefined;
      const env = { RAFTDB_STORAGE: storage, ...(server && { RAFTDB_POSTGRES_URL: server.url }) };
      cluster = await ProcessCluster.start(3, quickBootstrap, { env: () => env });
      store = new RaftdbClient({ endpoints: cluster.nodes.map(({ url }) => url), timeoutMs: patienceMs });
      for (let number = 0; number < 2 * dataMib; number += 1) {
        await store.put(`data/${number}`, new Uint8Array(randomBytes(2 ** 19)));
      }
    });

    afterAll(async () => {
      await store.close();
      await cluster.destroy();
      await server?.stop();
    });

    it('finish an erase every two seconds in a few rounds, while the other keys notice nothing', async () => {
      const { revision: since } = await store.put('app/setting', 'first');
      await store.put('app/setting', 'second');
      const listing = store.list('data/', { pageSize: 1 });
      await listing.next();
      const secrets = [await closeAccount('account/0')];
      expect(await inFiles(secrets)).toEqual(secrets);
      const watch = store.watch({ keys: ['app/count'], since });
      const term = async () => (await cluster.view(cluster.node('node01'))).term;
      const firstTerm = await term();
      const startMs = performance.now();

      const [run, count] = await store.lock('job', { ttl: '30s' }, async ({ signal }) => {
        const load = { count: 0, isOver: false };
        const writing = (async () => {
          while (!load.isOver) {
            load.count = (await store.increment('app/count')).value;
            await sleep(10);
          }
        })();
        for (let number = 0; number < 12; number += 1) {
          await store.erase(`account/${number}`);
          await sleep(2000);
          secrets.push(await closeAccount(`account/${number + 1}`));
        }
        const last = await erase('account/12');
        load.isOver = true;
        await writing;
        signal.throwIfAborted();
        return [last, load.count] as const;
      });

      expect([run.code, await inFiles(secrets)]).toEqual([0, []]);
      // A round takes over ten seconds, and each member may have to transfer in it.
      const rounds = Math.ceil((performance.now() - startMs) / 10_000);
      expect((await term()) - firstTerm).toBeLessThanOrEqual(3 * rounds);
      for (let value = 1; value <= count; value += 1) {
        expect((await watch.next()).value).toMatchObject({ type: 'change', changes: [{ value }] });
      }
      await watch.return();
      expect(await store.get('app/setting', { revision: since })).toBe('first');
      const rest: string[] = [];
      for await (const { key } of listing) {
        rest.push(key);
      }
      expect(rest).toHaveLength(2 * dataMib - 1);
    });

    it('serve on with one of them down, name what waits, and finish without a restart once it is back', async () => {
      const secret = await closeAccount('account/down');
      const absent = cluster.node('node03');
      await absent.stop('SIGKILL');
      await store.erase('account/down');
      const isWaiting = async (id: string) =>
        JSON.stringify((await cluster.node(id).json('/status')).body).includes('no healthy majority');
      await until(async () => (await isWaiting('node01')) && isWaiting('node02'));

      await store.put('app/setting', 'third');
      expect(await erase('account/down', '--wait', '2s')).toMatchObject({
        code: 1,
        out: '',
        errors: expect.stringMatching(/no healthy majority[^]*node03 has not reported/),
      });
      absent.start();
      expect([(await erase('account/down')).code, await inFiles([secret])]).toEqual([0, []]);
    });

    it('finish after all have crashed during a scrub', async () => {
      const secret = await closeAccount('account/crash');
      const turns = () => cluster.nodes.map(({ output }) => output.split('turn of this node').length).join();
      const turnsBefore = turns();
      const { index } = await store.erase('account/crash');
      await until(async () =>
        server ? (await server.query('SELECT FROM pg_stat_progress_cluster')).length > 0 : turns() !== turnsBefore,
      );
      await Promise.all([server?.crash(), ...cluster.nodes.map((node) => node.stop('SIGKILL'))]);
      await server?.resume();
      for (const node of cluster.nodes) {
        node.start();
      }
      await Promise.all(cluster.nodes.map((node) => node.ready()));

      await until(async () =>
        (await statuses()).every(({ storage: each }) => each.erasedIndex >= index && !each.hasRemnants),
      );
      expect([await inFiles([secret]), await store.count('data/')]).toEqual([[], 2 * dataMib]);
    });
  });
}

it('a single node with large tables says that it needs a restart', async () => {
  const cluster = await ProcessCluster.start(1, quickBootstrap);
  const node = cluster.node('node01');
  const store = new RaftdbClient({ endpoints: node.url, timeoutMs: patienceMs });
  const erase = (key: string) => endOf(startIn(tmpdir(), ['erase', key, '--yes'], { RAFTDB_ENDPOINTS: node.url }));
  try {
    await store.put('leak', 'LEAKED');
    for (let number = 0; number < 2 * dataMib; number += 1) {
      await store.put(`data/${number}`, new Uint8Array(2 ** 19));
    }
    // That leaves a snapshot with the value.
    await erase('data/');
    await store.put('leak', 'removed');

    const { code, errors } = await erase('leak');
    expect([code, errors]).toEqual([1, expect.stringContaining('Restart the node')]);
    expect((await node.json('/status')).body).toMatchObject({ storage: { needsOperator: true } });
    await node.stop('SIGTERM');
    node.start();
    await node.ready();
    expect(folderShows(node.dataDir, 'LEAKED')).toBe(false);
  } finally {
    await store.close();
    await cluster.destroy();
  }
});
