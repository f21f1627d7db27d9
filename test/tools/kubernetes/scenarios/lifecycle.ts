import assert from 'node:assert/strict';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { expose } from '../expose.js';
import { follow, manual } from '../manual.js';
import {
  connectSecurely,
  eviction,
  expectRefusal,
  expectVoters,
  helmInstall,
  helmUpgrade,
  incarnationOf,
  install,
  leaderOf,
  nodePid,
  nodePods,
  raftctl,
  shareProcesses,
  untilReady,
} from '../scenario.js';
import type { Scenario } from '../scenario.js';

export const installation: Scenario = {
  name: 'install',
  async run({ shell, writer, steps }) {
    await steps.planned('install and helm test', async () => {
      await shell.run(helmInstall, 'helm test raftdb --logs', `${raftctl} status`);
      await untilReady(shell, 3);
      await writer.connect();
      assert.doesNotMatch(await shell.run('kubectl logs raftdb-0'), /is not used/);
      assert.match(await shell.run('kubectl exec raftdb-0 -- raftd --version'), /^\d+\.\d+\.\d+$/);
    });
    await steps.planned('evict the leader; a second eviction is refused', async () => {
      const leader = await leaderOf(shell);
      await shell.run(eviction(shell, leader));
      const other = leader === 'raftdb-0' ? 'raftdb-1' : 'raftdb-0';
      assert.match(await shell.refused(eviction(shell, other)), /disruption budget/);
      await untilReady(shell, 3);
    });
    await steps.planned('resize volumes; immutable changes are refused', async () => {
      const before = await incarnationOf(shell);
      await expectRefusal(shell, `${helmUpgrade} --set replicaCount=5 --set storage.size=16Gi`, /Resize volumes/);
      await shell.run(...manual('kubernetes-operations#Resize volumes'));
      // A rollback renders nothing, so this is the guard without `lookup`.
      await expectRefusal(shell, 'helm rollback raftdb', /Storage cannot change/);
      await shell.run('helm rollback raftdb 2', helmUpgrade);
      assert.equal(await incarnationOf(shell), before);
    });
  },
};

export const kills: Scenario = {
  name: 'kills',
  async run(context) {
    const { shell, steps } = context;
    await install(context);
    await steps.fault('delete all pods at once', () => shareProcesses(shell));
    const kill = async (pod: string): Promise<void> => {
      await shell.attempt(`kubectl exec ${pod} -- sh -c 'kill -KILL ${nodePid}'`);
      await shell.until(`kubectl get pod ${pod} --output jsonpath='{..lastState.terminated.exitCode}'`, /137/);
    };
    const leader = await leaderOf(shell);
    await steps.fault('kill -9 the leader', async () => {
      await kill(leader);
      await untilReady(shell, 3);
    });
    await steps.fault('kill -9 the other two at once', async () => {
      await Promise.all(['raftdb-0', 'raftdb-1', 'raftdb-2'].filter((pod) => pod !== leader).map(kill));
      await untilReady(shell, 3);
    });
  },
};

export const crashingPods: Scenario = {
  name: 'crashing-pods',
  async run({ shell, writer, steps }) {
    await steps.fault('a broken image is refused; OOM kills are repaired', async () => {
      await shell.refused(`${helmInstall} --set-string image.tag=missing --set image.pullPolicy=Never --timeout 5s`);
      assert.equal(await shell.run('kubectl get statefulsets --output name'), '');
      const starved = '--set resources.limits.memory=32Mi --set resources.requests.memory=32Mi';
      await shell.run(`${helmInstall.replace('install', 'upgrade --install')} ${starved}`);
      await shell.until(`kubectl get ${nodePods} --output jsonpath='{..restartCount}'`, /^[1-9] [1-9] [1-9]$/);
      await shell.run(...manual('recovery-kubernetes#Crashing pods'));
      await writer.connect();
      await expectVoters(shell, 3);
    });
    await steps.planned('roll back an upgrade whose first pod crashes', async () => {
      await shell.run(`${helmUpgrade} --set 'extraArgs={--no-such-flag}'`);
      await shell.until('kubectl logs raftdb-2', /no-such-flag/);
      await shell.run(...manual('kubernetes-operations#Upgrade', 1));
      await untilReady(shell, 3);
    });
  },
};

export const postgres: Scenario = {
  name: 'postgres',
  needs: ['host-address'],
  async run(context) {
    const { shell, steps, defer } = context;
    const server = await PostgresServer.start({ settings: [] });
    defer(() => server.stop());
    const url = await expose(context, server.url);
    shell.env.POSTGRES_PASSWORD = url.password;
    url.password = '';
    shell.env.POSTGRES_URL = url.href;
    shell.env.NAMESPACE = shell.name;
    await shell.run(...manual('kubernetes#Install').slice(0, 1), ...manual('postgres#On Kubernetes'));
    await connectSecurely(context);
    await steps.planned('raise the memory, and the quota with it', async () => {
      const quota = async (): Promise<number> =>
        (JSON.parse(await shell.run(`${raftctl} status --output json`)) as { quota: { limitBytes: number } }).quota
          .limitBytes;
      const before = await quota();
      await shell.run(...manual('kubernetes-operations#Memory'), 'helm test raftdb');
      assert.ok((await quota()) > before, 'the quota has not risen');
      assert.equal(await shell.run('kubectl get pvc --output name'), '');
    });
    await steps.fault('the server crashes and returns', async () => {
      await server.crash();
      await server.resume();
    });
    await steps.fault('a schema is damaged', async () => {
      const schema = `raftdb_${shell.name}_raftdb-1`;
      await server.query(`UPDATE "${schema}".node_identity SET checksum = checksum # 1`);
      await server.endSessions(schema);
      await shell.until('kubectl logs raftdb-1', /the stored data are damaged/);
    });
    await steps.planned('replace the schema', async () => {
      await follow(shell, 'recovery-kubernetes#With Postgres');
      await expectVoters(shell, 3);
    });
  },
};
