import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { NodeCluster } from '../../../../test/support/cluster/node-cluster.js';
import { patienceMs, until } from '../../../../test/support/eventually.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { freePorts } from '../../../../test/support/ports.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { killPrograms, Python, startProxy } from '../support/programs.js';

const folder = temporaryFolder();
const caFile = join(folder, 'tls', 'ca.crt');
let cluster: NodeCluster;

async function startSecured(): Promise<void> {
  await makeCertificates({ hosts: ['localhost'], folder: join(folder, 'tls') });
  writeFileSync(join(folder, 'root'), 'r'.repeat(40));
  const addresses = (await freePorts(6)).map((port) => `localhost:${port}`);
  const http = addresses.slice(0, 3);
  const security = ['--tls-dir', join(folder, 'tls', 'localhost'), '--root-token-file', join(folder, 'root')];
  cluster = new NodeCluster(
    http.map((httpAddr, position) => ({
      id: `node${position}`,
      httpAddr,
      raftAddr: at(addresses, position + 3),
      joinAddr: null,
      dataDir: join(folder, `node${position}`),
      logFile: join(folder, `node${position}.log`),
      flags: ['--bootstrap-expect', '3', '--join', http.join(), ...security],
      caFile,
    })),
  );
  await cluster.ready(patienceMs);
}

async function asRoot(...args: readonly string[]): Promise<string> {
  const endpoints = cluster.nodes.map(({ plan }) => plan.httpAddr).join();
  const run = await endOf(
    startIn(folder, args, { RAFTDB_ENDPOINTS: endpoints, RAFTDB_CACERT: caFile, RAFTDB_TOKEN_FILE: 'root' }),
  );
  expect(run).toMatchObject({ code: 0 });
  return run.out;
}

async function leader(): Promise<NodeCluster['nodes'][number]> {
  const id = /^(\S+) .*\bleader\b/m.exec(await asRoot('member'))?.[1];
  return at(
    cluster.nodes.filter(({ plan }) => plan.id === id),
    0,
  );
}

describeIf(hasProgram('python3'))('a Python program without retries, on a cluster with TLS and tokens', () => {
  afterEach(async () => {
    killPrograms();
    await cluster.stop(0);
  });

  it(
    'counts, holds a lock and watches while the leader is frozen, and while the next one is killed',
    async () => {
      await startSecured();
      writeFileSync(join(folder, 'app'), await asRoot('token', 'create', 'app', '--write', 'python/'));
      const first = await leader();
      // The proxy begins at the leader, so that the faults hit its own connections.
      const endpoints = [...new Set([first, ...cluster.nodes])].map(({ plan }) => plan.httpAddr).join();
      const proxy = await startProxy('--endpoints', endpoints, '--cacert', caFile, '--token-file', join(folder, 'app'));
      const program = new Python('test/system/failover.py', proxy.url);
      const counts = (): number => program.output.split('count').length;
      const progresses = async (): Promise<void> => {
        const before = counts();
        await until(() => counts() > before + 50 || program.output.includes('exit'));
        expect(program.output).not.toContain('exit');
      };
      /** Waits for longer than the lock's ttl, so that it needs renewals. */
      const outlastsLock = async (): Promise<void> => {
        const timer = (method: string, body?: string) =>
          fetch(`${proxy.url}/key/python/timer${body === undefined ? '' : '?ttl=16s'}`, { method, body });
        expect((await timer('PUT', '1')).status).toBe(200);
        await until(async () => (await timer('HEAD')).status === 404);
        await progresses();
      };

      await progresses();
      first.signal('SIGSTOP');
      await outlastsLock();
      first.signal('SIGCONT');
      await cluster.ready(patienceMs);
      (await leader()).kill();
      await outlastsLock();

      program.child.stdin.end();
      await program.says('exit');
      const { returned, seen } = JSON.parse(
        /result (.*)\nexit 0/.exec(program.output)?.[1] ?? program.output.slice(-500),
      ) as Record<string, number[]>;
      const each = Array.from({ length: counts() - 1 }, (_, number) => number + 1);
      expect({ returned, seen }).toEqual({ returned: each, seen: each });
    },
    4 * patienceMs,
  );
});
