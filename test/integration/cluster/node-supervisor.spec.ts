import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { NodeSupervisor } from '../../../src/raftd/node-supervisor.js';
import { settingsOf } from '../../../src/raftd/embedded/start-options.js';
import { at } from '../../../src/shared/lib/assert.js';
import { Deferred } from '../../../src/shared/lib/deferred.js';
import { NodeLifecycle } from '../../../src/platform/lifecycle/node-lifecycle.js';
import { createLogger } from '../../../src/platform/process/node-logger.js';
import { VolatileStorageModule } from '../../../src/storage/volatile-storage.module.js';
import { until } from '../../support/eventually.js';
import { freePorts } from '../../support/ports.js';

const failure = new Error('the folder cannot be moved');
let node: NodeSupervisor;

afterEach(() => node.stop());

/** Starts a node. `restart` resolves when it has begun to change its data, which lasts until `change` is settled. */
async function start() {
  const ports = await freePorts(2);
  const [haddr, raddr] = ports.map((port) => `127.0.0.1:${port}`);
  const settings = settingsOf({ id: 'one', haddr, raddr, dataDir: 'none', logLevel: 'error', dialBackoffMaxMs: 10 });
  const apps: NestFastifyApplication[] = [];
  const [begun, change] = [new Deferred<void>(), new Deferred<string>()];
  node = NodeSupervisor.start({
    settings: { ...settings, shutdownTimeoutMs: 100 },
    logger: createLogger(settings, { isEmbedded: true }),
    isEmbedded: true,
    overrides: () => ({ storage: VolatileStorageModule }),
    onCreated: (app) => apps.push(app),
    changeData: () => {
      begun.resolve();
      return change.promise;
    },
  });
  await node.untilReady();
  const restart = () => {
    at(apps, 0).get(NodeLifecycle).requestRestart({ kind: 'rejoin', instanceId: 'a' });
    return begun.promise;
  };
  return { apps, change, restart, port: at(ports, 0) };
}

test('a client that never finishes its request cannot hold up a restart', async () => {
  const { apps, change, restart, port } = await start();
  const socket = connect(port, '127.0.0.1');
  socket.write('PUT /key/a HTTP/1.1\r\nhost: localhost\r\ncontent-length: 5\r\n\r\n1');
  await once(at(apps, 0).getHttpServer(), 'request');
  const [received] = await Promise.all([socket.toArray(), restart()]);
  change.resolve('done');
  expect(received).toEqual([]);
  await until(() => apps[1]?.get(NodeLifecycle).phase === 'running');
});

test('a node that cannot change its data fails', async () => {
  const { change, restart } = await start();
  await restart();
  change.reject(failure);
  expect(await node.whenFailed).toBe(failure);
});

test.each(['succeeds', 'fails'])(
  'a stop during a change of the data that %s ends the node without a failure',
  async (outcome) => {
    const { apps, change, restart } = await start();
    await restart();
    const stopped = node.stop();
    if (outcome === 'fails') {
      change.reject(failure);
    } else {
      change.resolve('done');
    }
    expect(await Promise.race([node.whenFailed, stopped])).toBeUndefined();
    expect(apps).toHaveLength(1);
  },
);
