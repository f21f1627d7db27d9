import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { freePorts } from '../../../support/ports.js';
import { Failpoints } from '../../../support/cluster/failpoints.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import { checkCapability, describeIf, hasProgram } from '../../../support/optional.js';
import { SmallDisks } from '../../../support/storage/small-disks.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const MIB = 2 ** 20;
const rootToken = 'a-root-token-for-the-test-of-full-states';
const settings = {
  'store-bytes-max': 6 * MIB,
  'log-bytes-max': MIB,
  'snapshot-bytes': MIB / 2,
  'proposals-pending-bytes-max': MIB / 2,
  'body-bytes-max': MIB / 4,
  'value-bytes-max': MIB / 4,
  'election-timeout-ms': 300,
  'heartbeat-interval-ms': 50,
};
const textOf = (bytes: number) => JSON.stringify('x'.repeat(bytes - 2));

const alarms = {
  quota: { code: 'STORE_NEARLY_FULL', detail: expect.stringMatching(/delete keys/i) },
  disk: { code: 'DISK_FULL', detail: expect.stringMatching(/Delete keys.*enlarge the volume/) },
  log: { code: 'LOG_FULL', detail: expect.stringMatching(/delete keys by prefix|higher --log-bytes-max/) },
};
type Full = keyof typeof alarms;

const disks = new SmallDisks();
let folder: string;
let failpoints: Failpoints;
let node: NodeProcess;

function call(method: string, path: string, body?: string) {
  return node.json(path, { method, body: body ?? null, headers: { authorization: `Bearer root.${rootToken}` } });
}

const statusOf = async (method: string, path: string, body?: string) => (await call(method, path, body)).status;

async function start(changes: Record<string, number> = {}) {
  const flags = Object.entries({ ...settings, ...changes }).flatMap(([name, value]) => [`--${name}`, String(value)]);
  node.start(...flags, '--root-token-file', join(folder, 'root'));
  await node.ready();
}

async function restart(changes: Record<string, number> = {}) {
  await node.stop('SIGKILL');
  await start(changes);
}

async function expectAlarms(states: readonly Full[]) {
  const shown = async () => ((await call('GET', '/cluster')).body as { alarms: { code: string }[] }).alarms;
  const codes = states.map((state) => alarms[state].code).join();
  await node.until(async () => (await shown()).map(({ code }) => code).join() === codes, `showing [${codes}]`);
  expect(await shown()).toMatchObject(states.map((state) => alarms[state]));
}

/** @returns The first status other than 200, or 200 after `count` writes. */
async function write(count: number, keyOf: (place: number) => string, bytes = MIB / 4) {
  let status = 200;
  for (let place = 0; place < count && status === 200; place += 1) {
    status = await statusOf('PUT', `/key/${keyOf(place)}?timeout=30s`, textOf(bytes));
  }
  return status;
}

async function createToken(name: string) {
  const { body } = await call('POST', '/token', JSON.stringify({ name, rules: [{ prefix: 'a/', access: 'read' }] }));
  return (body as { id: string }).id;
}

async function fill(states: readonly Full[]) {
  expect(await write(1, () => 'data/small', 3900)).toBe(200);
  const isQuotaFull = states.includes('quota');
  expect(await write(isQuotaFull ? 30 : 16, (place) => `data/${place}`)).toBe(isQuotaFull ? 507 : 200);
  if (states.includes('log')) {
    await fillLog();
  }
  if (states.includes('disk')) {
    await disks.fill(node.dataDir, 3 * MIB);
    await failpoints.holdSnapshots(false);
  }
}

async function fillLog(): Promise<void> {
  await failpoints.holdSnapshots(true);
  // A snapshot in progress is not held.
  await restart();
  expect(await write(1000, () => 'data/small', 3900)).toBe(503);
  // Uses up the room that is left for any write.
  expect(await write(1000, () => 'data/small', 10)).toBe(503);
}

describeIf(hasProgram('mount') && checkCapability('permission to mount', await SmallDisks.areAllowed()))(
  'a full node',
  () => {
    beforeEach(async () => {
      folder = temporaryFolder();
      writeFileSync(join(folder, 'root'), rootToken);
      failpoints = new Failpoints(join(folder, 'n1'));
      const [http = 0, raft = 0] = await freePorts(2);
      const addresses = { id: 'n1', http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder };
      node = new NodeProcess(addresses, [], [], failpoints.environment);
      await disks.mount(node.dataDir, 112);
    });

    afterEach(async () => {
      await node.stop('SIGKILL');
      await disks.unmount();
    });

    it.each<Full[][]>([
      [['quota']],
      [['disk']],
      [['log']],
      [['quota', 'disk']],
      [['quota', 'log']],
      [['disk', 'log']],
      [['quota', 'disk', 'log']],
    ])('%j shows the remedy, revokes tokens, and recovers after a restart', async (states) => {
      await start();
      const tokenIds = [await createToken('before'), await createToken('after')];
      await fill(states);
      for (const id of tokenIds) {
        await expectAlarms(states);
        const isLogFirst = states.includes('log') && !states.includes('disk');
        expect(await write(1, () => 'more', isLogFirst ? 10 : MIB / 4)).toBe(isLogFirst ? 503 : 507);
        expect(await statusOf('DELETE', `/token/${id}`)).toBe(200);
        await restart();
      }
      expect((await call('GET', '/token')).body).toMatchObject({ tokens: [{ name: 'root' }] });

      if (states.includes('log') && !states.includes('disk')) {
        await restart({ 'log-bytes-max': 2 * MIB });
      }
      await expectAlarms(states.includes('disk') ? states : states.filter((state) => state !== 'log'));
      expect(await statusOf('DELETE', '/key?prefix=data/')).toBe(200);
      if (states.includes('disk')) {
        // These few values fit into the history.
        await restart({ 'history-bytes-max': 0 });
        // Another program has filled the disk, so deleting keys cures only the rest.
        await expectAlarms(['disk']);
        await disks.free(node.dataDir);
      }
      await expectAlarms([]);
      expect(await write(1, () => 'more')).toBe(200);
    });

    it('replaces the root token', async () => {
      await start();
      expect(await statusOf('GET', '/token')).toBe(200);
      await fill(['disk']);
      await expectAlarms(['disk']);

      await node.stop('SIGKILL');
      writeFileSync(join(folder, 'root'), `${rootToken}-2`);
      node.start('--root-token-file', join(folder, 'root'), '--root-token-reset');
      await node.ready();
      await node.until(async () => (await statusOf('GET', '/token')) === 401, 'refusing the old token');
      expect((await node.json('/token', { headers: { authorization: `Bearer root.${rootToken}-2` } })).status).toBe(
        200,
      );
    });

    it('whose own data have filled the disk accepts writes again after a delete', async () => {
      const large = {
        'store-bytes-max': 256 * MIB,
        'log-bytes-max': 32 * MIB,
        'snapshot-bytes': 16 * MIB,
        'history-bytes-max': MIB,
      };
      await start(large);
      expect(await write(500, (place) => `data/${place}`)).toBe(507);
      await restart(large);
      expect(await statusOf('DELETE', '/key?prefix=data/')).toBe(200);
      await node.until(async () => (await write(1, () => 'more')) === 200, 'written to again');
      await expectAlarms([]);
    });
  },
);
