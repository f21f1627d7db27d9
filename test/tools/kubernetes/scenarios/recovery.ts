import assert from 'node:assert/strict';
import { at } from '../../../../src/shared/lib/assert.js';
import { follow, manual, valuesIn } from '../manual.js';
import {
  eviction,
  expectRefusal,
  expectVoters,
  incarnationOf,
  installSecured,
  raftctl,
  untilReady,
} from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { apply, applyWithoutWaiting, change } from '../values.js';
import { writeCertificate } from './security.js';

export const lostVolume: Scenario = {
  name: 'lost-volume',
  async run(context) {
    const { shell, steps } = context;
    await installSecured(context);
    await steps.fault('a volume is lost', async () => {
      await shell.run('kubectl delete pvc data-raftdb-1 --wait=false', 'kubectl delete pod raftdb-1');
      await shell.until('kubectl logs raftdb-1', /raftctl member replace raftdb-1/);
    });
    await steps.planned('restarts and evictions are refused meanwhile', async () => {
      await expectRefusal(shell, `${apply} --set resources.limits.memory=2Gi`, /would cost the quorum.*raftdb-1/);
      assert.match(await shell.refused(eviction(shell, 'raftdb-2')), /disruption budget/);
      // This restarts no pod.
      await shell.run(`${applyWithoutWaiting} --set metrics.dashboard.enabled=true`);
    });
    await steps.planned('replace the volume', async () => {
      await follow(shell, 'recovery-kubernetes#A lost node');
      await expectVoters(shell, 3);
    });
  },
};

/** With TLS and tokens from the first start. */
export const lostQuorum: Scenario = {
  name: 'lost-quorum',
  async run({ shell, steps, writer }) {
    const ca = await writeCertificate(shell);
    await shell.run(...manual('tls#On Kubernetes'), ...manual('tokens#On Kubernetes'));
    await change(shell, { tls: { existingSecret: 'raftdb-tls' } }, valuesIn('tokens#On Kubernetes'));
    const token = await shell.run(at(manual('tokens#On Kubernetes', 1), 0));
    await writer.connect({ endpoints: 'https://raftdb:8091', tls: { ca }, token });
    const keptCount = await steps.planned('helm test with TLS and tokens', () => shell.run('helm test raftdb'));
    await steps.disaster('recover from the loss of two volumes', keptCount, async () => {
      await shell.run(
        'kubectl delete pvc data-raftdb-1 data-raftdb-2 --wait=false',
        'kubectl delete pod raftdb-1',
        'kubectl delete pod raftdb-2',
      );
      await shell.until('kubectl get pods raftdb-0 raftdb-1 raftdb-2 --no-headers', /^raftdb-0 +0\/1/);
      const advice = await follow(shell, 'recovery-kubernetes#Quorum loss');
      shell.env.TICKET = /recovery=(\S+)/.exec(advice)?.[1] ?? assert.fail(`no ticket in: ${advice}`);
      await follow(shell, 'recovery-kubernetes#Quorum loss', [1]);
      await expectVoters(shell, 3);
    });
    await steps.planned('the survivor restarts beside the used ticket', async () => {
      const clusterId = `${raftctl} status --output json | grep -o '"clusterId": *"[^"]*"'`;
      const before = await shell.run(clusterId);
      await shell.run('kubectl delete pod raftdb-0');
      await untilReady(shell, 3);
      assert.equal(await shell.run(clusterId), before);
    });
    await steps.planned('the next upgrade removes the ticket', async () => {
      const before = await incarnationOf(shell);
      assert.doesNotMatch(await shell.run(apply, 'kubectl get configmap raftdb-members --output yaml'), /recovery/);
      assert.equal(await incarnationOf(shell), before);
    });
  },
};
