import { cpSync, mkdtempSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { readLabel } from '../../../packages/cli/src/backups/age/label.js';
import { listJobs, RaftdbClient } from '../../../packages/client/src/index.js';
import type { JobRun } from '../../../packages/client/src/index.js';
import { systemRuntime } from '../../../packages/client/src/runtime.js';
import { at } from '../../../src/shared/lib/assert.js';
import { levelMin } from '../../../src/shared/rules/minimum-level.js';
import { levelMax } from '../../../src/state-machine/index.js';
import { namedNodes, nameOf, rootTokenEnv } from '../../support/golden/named-nodes.js';
import type { NamedNode } from '../../support/golden/named-nodes.js';
import { backupFiles } from '../../support/golden/backups.js';
import { goldenData } from '../../support/golden/golden-files.js';
import { jobName, jobOptions } from '../../support/golden/jobs.js';
import { files, parts } from '../../support/golden/level-6.js';
import { keptKeys, routes } from '../../support/golden/level-7.js';
import type { GoldenCluster, GoldenState, GoldenVersion } from '../../support/golden/read-back.js';
import { ask } from '../../support/golden/story.js';
import { raftd } from '../../support/cluster/node-process.js';
import { quickBootstrap } from '../../support/cluster/process-cluster.js';
import { TestIssuer } from '../../support/http/test-issuer.js';

/** Processes start slowly on a busy machine. */
interface Page {
  readonly items: readonly { readonly key: string; readonly modRevision: number; readonly version: number }[];
}

let issuer: TestIssuer;

beforeAll(async () => {
  issuer = await TestIssuer.start();
});

afterAll(async () => {
  await issuer.stop();
});

/** A restore leaves out keys with a lease, and those with a TTL if the backup has no time for them. */
function restoredItems({ keys }: GoldenState): object[] {
  return keys
    .filter(({ key }) => !/^(leased|locks)\//.test(key))
    .map(({ key, value, isBytes }) => ({
      key,
      value: JSON.parse(value) as unknown,
      ...(isBytes === true && { encoding: 'base64' }),
    }));
}

/** From level 6 on, files come back byte for byte, and schemas are listed and enforced. */
async function expectFilesAndSchemas(node: NamedNode, { schemas }: GoldenState): Promise<void> {
  if (schemas === undefined) {
    return;
  }
  expect((await node.json('/schema')).body).toMatchObject({
    schemas: schemas.map(({ scope, text }) => ({ ...scope, schema: JSON.parse(text) as unknown })),
  });
  for (const part of parts) {
    for (const { name, body, isBytes } of files) {
      const response = await node.get(`/key/${part}/files/${name}?raw=true`);
      expect(response.headers.get('content-type')).toContain(isBytes ? 'application/octet-stream' : 'text/plain');
      expect(Buffer.from(await response.arrayBuffer())).toEqual(body);
    }
    for (const key of ['limit', 'limits/new', 'tree/db/pool']) {
      const { body } = await node.json(`/key/${part}/${key}`, { method: 'PUT', body: '101' });
      expect(body).toMatchObject({ code: 'SCHEMA_VIOLATION', violation: { rule: 'maximum' } });
    }
  }
}

/** From level 7 on, keys that were written with `keepTtl` have their first lifetime. */
async function expectKeptLifetimes(node: NamedNode, { level = 0 }: GoldenVersion): Promise<void> {
  if (level < 7) {
    return;
  }
  const { items } = (await node.json('/key?limit=1000')).body as {
    items: { key: string; lease?: string; remainingMs?: number }[];
  };
  const hoursLeft = new Map(
    items.map(({ key, lease, remainingMs = Infinity }) => [
      key,
      lease === undefined ? Math.round(remainingMs / 3_600_000) : 'leased',
    ]),
  );
  for (const keys of parts.flatMap((part) => routes.map((route) => keptKeys(part, route)))) {
    expect(Object.values(keys).map((key) => hoursLeft.get(key))).toEqual([Infinity, 24, 'leased', 48]);
  }
}

/** From level 7 on, lasting versions begin again with the restored value. */
async function expectFirstVersions(node: NamedNode, { level = 0 }: GoldenVersion): Promise<void> {
  for (const part of level < 7 ? [] : parts) {
    expect((await node.json(`/key/${part}/versioned?history=true`)).body).toMatchObject({ changes: [{ value: 3 }] });
    expect((await node.download('/metrics')).toString()).toMatch(/^raftdb_version_bytes\S* [1-9]/m);
  }
}

/** The client repeats the interrupted attempt of each job, and then makes the requested run. */
async function expectJobsToContinue(node: NamedNode): Promise<void> {
  const reader = new RaftdbClient(node.clientOptions);
  const jobs = await listJobs(reader).finally(() => reader.close());
  const { cron, timeZone, value: host } = jobOptions;
  const run = { status: 'interrupted', attempt: 2, manual: true, host };
  expect(jobs).toMatchObject(parts.map((part) => ({ name: jobName(part), cron, timeZone, triggered: true, run })));

  for (const job of jobs) {
    // At a later date, an occurrence would replace the run.
    const nowMs = Date.parse(job.run?.endedAt ?? '');
    const store = new RaftdbClient({ ...node.clientOptions, runtime: { ...systemRuntime, dateMs: () => nowMs } });
    const runs: JobRun[] = [];
    void store.schedule(job.name, jobOptions, (_held, each) => runs.push(each));
    await node.until(() => Promise.resolve(runs.length >= 2), 'running the job').finally(() => store.close());
    expect(runs).toEqual([
      { dueAt: new Date(job.run?.dueAt ?? ''), attempt: 2, manual: true },
      { dueAt: new Date(nowMs), attempt: 1, manual: true },
    ]);
  }
}

describe.each(goldenData())(
  'nodes on copies of the data that version $expected.version left',
  ({ folder, expected }) => {
    const hasLeasesAndTokens = expected.level !== undefined;
    const { level = 0 } = expected;
    const hasTokenBackups = level >= 8;
    const backups = [backupFiles.plain, ...(hasTokenBackups ? [backupFiles.withTokens] : [])];
    let root: string;
    let nodes: NamedNode[];

    beforeEach(() => {
      root = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
      nodes = [];
    });

    afterEach(async () => {
      await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
      rmSync(root, { recursive: true, force: true });
    });

    /** Copies the data, and starts no node. */
    async function prepare(part: 'sqlite' | 'alone', flags: readonly string[] = []): Promise<GoldenCluster> {
      const cluster = expected[part];
      const ids = cluster.nodes.map(({ id }) => id);
      cpSync(join(folder, part), root, { recursive: true });
      nodes = await namedNodes(ids, {
        folder: root,
        args: [...flags, ...(cluster.state.boundTokens === undefined ? [] : ['--jwt-issuers', issuer.setting()])],
        env: hasLeasesAndTokens ? rootTokenEnv(root) : {},
        strangers: ['node04'],
      });
      return cluster;
    }

    async function startOn(part: 'sqlite' | 'alone', count = Infinity): Promise<GoldenCluster> {
      const cluster = await prepare(part);
      nodes = nodes.slice(0, count);
      nodes.forEach((node) => {
        node.start();
      });
      await Promise.all(nodes.map((node) => node.ready()));
      return cluster;
    }

    async function stateOf(node: NamedNode): Promise<unknown> {
      return ((await node.json('/status')).body as { store: unknown }).store;
    }

    it.each(['alone', 'sqlite'] as const)(
      'serve it, remember their answers, and take writes over a restart (%s)',
      async (part) => {
        const { state, requests } = await startOn(part);
        const first = at(nodes, 0);
        for (const node of nodes) {
          const { body } = await node.json('/key?level=consistent&limit=1000');
          const places = ({ items }: Page) =>
            items.map(({ key, modRevision, version }) => ({ key, modRevision, version }));
          expect(places(body as Page)).toEqual(places({ items: state.keys }));
          // The rise of the level changes the checksum, and so does the time of the log. The storage spec pins it.
          expect(await stateOf(node)).toEqual({ revision: state.revision, checksum: expect.any(String) });
        }

        for (const request of requests) {
          expect(await ask(first, request, issuer)).toMatchObject({ ...request });
        }
        expect(await stateOf(first)).toMatchObject({ revision: state.revision });

        expect((await first.json('/key/new', { method: 'PUT', body: '"new"' })).status).toBe(200);
        await Promise.all(nodes.map((node) => node.stop('SIGTERM')));
        nodes.forEach((node) => {
          node.start();
        });
        await Promise.all(nodes.map((node) => node.ready()));
        for (const node of nodes) {
          expect((await node.json('/key/new?level=consistent')).body).toEqual({ new: 'new' });
          expect(await stateOf(node)).toMatchObject({ revision: state.revision + 1 });
          await expectFilesAndSchemas(node, state);
          await expectKeptLifetimes(node, expected);
        }
      },
    );

    it('rise to the minimum level while a member is down, and keep a write that needs it over a restart', async () => {
      await startOn('sqlite', 2);
      const node = at(nodes, 0);
      expect((await node.json('/cluster')).body).toMatchObject({ level: levelMin });
      await node.send('POST', '/increment/risen?ttl=1h', {});
      await Promise.all(nodes.map((each) => each.stop('SIGKILL')));
      nodes.forEach((each) => {
        each.start();
      });
      await node.ready();
      expect((await node.json('/key/risen?level=consistent')).body).toEqual({ risen: 1 });
    });

    it('rise on a full disk, so that keys can be deleted', async () => {
      const { bavail, bsize } = statfsSync(root);
      const { state } = await prepare('alone', ['--storage-reserve-bytes', String(2 * bavail * bsize)]);
      const node = at(nodes, 0);
      node.start();
      await node.ready();
      const { key } = at(state.keys, 0);
      expect(await node.send('POST', '/txn', {}, { then: [{ op: 'delete', key }] })).toMatchObject({
        revision: state.revision + 1,
      });
    });

    it('serve stale reads and a stale backup without a quorum', async () => {
      await prepare('sqlite');
      nodes = nodes.slice(0, 1);
      const node = at(nodes, 0);
      node.start();
      const read = () => node.json('/key?level=stale&limit=1000').catch(() => null);
      await node.until(async () => (await read())?.status === 200, 'serving stale reads');
      const { items } = (await node.json('/key?level=stale')).body as Page;
      expect(items.length).toBeGreaterThan(0);

      const file = join(root, 'stale.backup');
      writeFileSync(file, await node.download(`/backup?level=stale&tokens=${hasLeasesAndTokens}`));
      expect(await raftd(['restore', file, join(root, 'restored')], rootTokenEnv(root))).toMatchObject({ code: 0 });
      expect(((await node.json('/cluster')).body as { level: number }).level).toBeLessThanOrEqual(level);
    });

    if (expected.alone.state.keys.some(({ key }) => key.startsWith('jobs/'))) {
      it('let the client continue its jobs', async () => {
        await startOn('alone');
        await expectJobsToContinue(at(nodes, 0));
      });
    }

    if (hasLeasesAndTokens) {
      it.each(backups)('restore %s at the highest level, and take writes over a restart', async (backup) => {
        const env = rootTokenEnv(root);
        nodes = await namedNodes(['restored'], { folder: root, env });
        const node = at(nodes, 0);
        const { httpAddr, raftAddr } = nameOf(node.id);
        const flags = ['-id', node.id, '-haddr', httpAddr, '-raddr', raftAddr, node.dataDir];
        expect(await raftd(['restore', join(folder, backup), ...flags], env)).toMatchObject({ code: 0 });
        node.start();
        await node.ready();

        const items = restoredItems(expected.alone.state);
        expect((await node.json('/key?limit=1000')).body).toMatchObject({ items });
        expect((await node.json('/cluster')).body).toMatchObject({ level: levelMax });

        await node.json('/key/new', { method: 'PUT', body: '"new"' });
        await node.stop('SIGTERM');
        node.start();
        await node.ready();
        expect((await node.json('/key/new?level=consistent')).body).toEqual({ new: 'new' });
        await expectFilesAndSchemas(node, expected.alone.state);
        await expectFirstVersions(node, expected);
      });

      it.each(backups)('restore %s into a running cluster', async (backup) => {
        nodes = await namedNodes(['running'], { folder: root, args: quickBootstrap, env: rootTokenEnv(root) });
        const node = at(nodes, 0);
        node.start();
        await node.ready();

        const body = readFileSync(join(folder, backup));
        expect(await node.json('/restore', { method: 'POST', body })).toMatchObject({ status: 200 });
        expect((await node.json('/key?limit=1000')).body).toMatchObject({ items: restoredItems(expected.alone.state) });
        await expectFilesAndSchemas(node, expected.alone.state);
        await expectFirstVersions(node, expected);
      });
    }

    if (hasTokenBackups) {
      it('restore its encrypted backup with raftctl, and accept the earlier secrets and JWTs', async () => {
        const { state, requests } = expected.alone;
        const file = join(folder, backupFiles.encrypted);
        const { clusterId, revision } = state;
        expect(readLabel(readFileSync(file))).toMatchObject({ clusterId, revision, hasData: true, hasTokens: true });
        const args = ['--jwt-issuers', issuer.setting(), ...quickBootstrap];
        nodes = await namedNodes(['running'], { folder: root, args, env: rootTokenEnv(root) });
        const node = at(nodes, 0);
        node.start();
        await node.ready();

        const flags = ['--identity-file', join(folder, backupFiles.identity), '--tokens', '--yes'];
        expect(await node.raftctl('restore', file, ...flags)).toMatchObject({ code: 0 });
        expect((await node.json('/key?limit=1000')).body).toMatchObject({ items: restoredItems(state) });
        await expectFilesAndSchemas(node, state);
        const logins = requests.filter(({ path }) => path === '/token/self');
        expect(logins).not.toHaveLength(0);
        for (const request of logins) {
          expect(await ask(node, request, issuer)).toMatchObject({ ...request });
        }
      });
    }
  },
);
