import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ttlSeconds } from '../../../support/failover/traffic.js';
import { manual } from '../manual.js';
import type { Namespace } from '../namespace.js';
import { expectVoters, incarnationOf, leaderOf, nodePid, shareProcesses, untilReady } from '../scenario.js';
import type { Context, Scenario } from '../scenario.js';
import { change } from '../values.js';
import { writeCertificate } from './security.js';

const freezeMs = 120_000;
const eventMsMax = 10_000;
/** Long enough for a lock to be lost. */
const aftermathMs = (ttlSeconds + 5) * 1000;

/** By default the kubelet restarts a frozen container after about a minute. The readiness probe keeps its defaults. */
const patientLiveness = { probes: { liveness: { failureThreshold: 60 } } };

export const frozenPod: Scenario = {
  name: 'frozen-pod',
  runsAlone: true,
  async run(context) {
    const { shell, steps, writer } = context;
    const connection = { endpoints: 'https://raftdb:8091', tls: { ca: await writeCertificate(shell) } };
    await shell.run(...manual('tls#On Kubernetes'));
    await change(shell, { tls: { existingSecret: 'raftdb-tls' } }, patientLiveness);
    await shareProcesses(shell);
    await shell.run('kubectl rollout status statefulset/raftdb --timeout=3m');
    await untilServing(shell, 3);
    await writer.connect(connection);
    await writer.check();
    const before = await incarnationOf(shell);

    await writer.startTraffic();
    const pod = await leaderOf(shell);
    await steps.fault('freeze the leader for two minutes', () =>
      freeze(shell, pod, () => Promise.all([sleep(freezeMs), untilServing(shell, 2)])),
    );
    await steps.fault('the pod rejoins the service', async () => {
      await untilReady(shell, 3);
      await untilServing(shell, 3);
      await sleep(aftermathMs);
    });
    await expectUnharmed(context);

    assert.equal(await incarnationOf(shell), before, 'a container has restarted');
    await expectVoters(shell, 3);
    // In a pod, raftctl uses only that pod's node, and a stale read shows what this node has applied.
    await shell.run(`kubectl exec ${pod} -- raftctl put thawed current`);
    await shell.until(`kubectl exec ${pod} -- raftctl get thawed --level stale`, /current/);
  },
};

/** Ends the traffic of the writer, whose applications must have noticed nothing but delays. */
export async function expectUnharmed({ writer, print }: Context): Promise<void> {
  const { calls, slowestWriteMs, latestEventMs, ...harm } = await writer.finishTraffic();
  print(`${calls} calls, slowest write ${Math.round(slowestWriteMs)} ms, latest event ${Math.round(latestEventMs)} ms`);
  assert.deepEqual(harm, { failedCalls: 0, errors: [], missingEvents: 0, lostLocks: 0, lostRegistrations: 0 });
  assert.ok(latestEventMs <= eventMsMax, `an event was ${Math.round(latestEventMs)} ms late`);
}

/** Waits until the service has exactly `count` ready endpoints. */
export function untilServing(shell: Namespace, count: number): Promise<void> {
  const slices = 'kubectl get endpointslices --selector kubernetes.io/service-name=raftdb';
  const readiness = `${slices} --output jsonpath='{.items[*].endpoints[*].conditions.ready}'`;
  return shell.until(`${readiness} | grep -o true`, new RegExp(`^(true\\n){${count}}$`));
}

/** Stops the node's process, whose connections stay open, and resumes it. @throws if it ran in between. */
export async function freeze(shell: Namespace, pod: string, wait: () => Promise<unknown>): Promise<void> {
  const inPod = (script: string): string => `kubectl exec ${pod} -- sh -c '${script}'`;
  const pid = await shell.run(inPod(`echo ${nodePid}`));
  assert.match(pid, /^(?!1$)\d+$/);
  // The state, the CPU times and the start time of the main thread; see proc_pid_stat(5).
  const status = inPod(`cut -d " " -f 3,14,15,22 /proc/${pid}/task/${pid}/stat`);
  await shell.run(inPod(`kill -STOP ${pid}`));
  await shell.until(status, /^T /);
  const stopped = await shell.run(status);
  await wait();
  assert.equal(await shell.run(status), stopped, 'the node did not stay frozen');
  await shell.run(inPod(`kill -CONT ${pid}`));
}
