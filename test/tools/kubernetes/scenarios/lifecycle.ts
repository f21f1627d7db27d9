import assert from 'node:assert/strict';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { expose } from '../expose.js';
import { follow, manual, valuesIn } from '../manual.js';
import {
  eviction,
  expectRefusal,
  expectVoters,
  incarnationOf,
  install,
  installSecured,
  leaderOf,
  nodePid,
  nodePods,
  raftctl,
  shareProcesses,
  untilReady,
} from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { apply, applyWithoutWaiting, change, edit } from '../values.js';

const awayFromPostgres = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'postgres' } } };

/** Only an API server shows that these fit together with the chart's own fields. */
const customization = {
  affinity: {
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: awayFromPostgres }],
    },
  },
  topologySpreadConstraints: [
    { maxSkew: 2, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'ScheduleAnyway' },
  ],
  schedulerName: 'default-scheduler',
  commonAnnotations: { 'example.com/owner': 'platform' },
  podSecurityContext: { seLinuxOptions: { level: 's0:c123,c456' } },
  service: { type: 'NodePort', nodePort: 30091 },
  extraObjects: [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'extra' } }],
};

export const installation: Scenario = {
  name: 'install',
  async run({ shell, writer, steps }) {
    await steps.planned('install and helm test', async () => {
      await shell.run(applyWithoutWaiting, 'helm test raftdb --logs', `${raftctl} status`);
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
      edit(shell, valuesIn('kubernetes-operations#Resize volumes'));
      await expectRefusal(shell, `${apply} --set replicaCount=5`, /Resize volumes/);
      await shell.run(...manual('kubernetes-operations#Resize volumes'));
      // A rollback renders nothing, so this is the guard without `lookup`.
      await expectRefusal(shell, 'helm rollback raftdb', /Storage cannot change/);
      await shell.run('helm rollback raftdb 2', apply);
      assert.equal(await incarnationOf(shell), before);
    });
    await steps.planned('customize the objects, and delete an extra one', async () => {
      await change(shell, customization);
      const service = `kubectl get service raftdb --output jsonpath='{..nodePort} {..annotations.example\\.com/owner}'`;
      assert.equal(await shell.run('helm test raftdb', 'kubectl get configmap extra', service), '30091 platform');
      await change(shell, { extraObjects: undefined });
      assert.match(await shell.refused('kubectl get configmap extra'), /not found/);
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
      await shell.refused(`${apply} --set-string image.tag=missing --set image.pullPolicy=Never --timeout 5s`);
      assert.equal(await shell.run('kubectl get statefulsets --output name'), '');
      edit(shell, { resources: { requests: { memory: '32Mi' }, limits: { memory: '32Mi' } } });
      await shell.run(applyWithoutWaiting);
      await shell.until(`kubectl get ${nodePods} --output jsonpath='{..restartCount}'`, /^[1-9] [1-9] [1-9]$/);
      edit(shell, valuesIn('kubernetes-operations#Memory'));
      await shell.run(...manual('recovery-kubernetes#Crashing pods'));
      await writer.connect();
      await expectVoters(shell, 3);
    });
    await steps.planned('roll back an upgrade whose first pod crashes', async () => {
      await shell.run(`${applyWithoutWaiting} --set 'extraArgs={--no-such-flag}'`);
      await shell.until('kubectl logs raftdb-2', /no-such-flag/);
      await shell.run(...manual('kubernetes-operations#Upgrade'));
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
    url.searchParams.set('sslmode', 'disable');
    shell.env.POSTGRES_URL = url.href;
    await shell.run(...manual('postgres#On Kubernetes'));
    await installSecured(context, valuesIn('postgres#On Kubernetes'));
    await steps.planned('raise the memory, and the quota with it', async () => {
      const quota = async (): Promise<number> =>
        (JSON.parse(await shell.run(`${raftctl} status --output json`)) as { quota: { limitBytes: number } }).quota
          .limitBytes;
      const before = await quota();
      await change(shell, valuesIn('kubernetes-operations#Memory'));
      await shell.run('helm test raftdb');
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
