import assert from 'node:assert/strict';
import { join } from 'node:path';
import { bundleApplication, runDrill } from '../../../support/drill/drill.js';
import { follow, manual } from '../manual.js';
import { expectVoters, followInstallation, generatedCa, raftctl } from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { backUp, enableBackups, provideS3, restore } from './backups.js';

const inPod = 'kubectl exec --stdin writer --';
const decryptSecrets = 'age --decrypt --identity backup.key secrets.json.age';

/** The application runs in the writer's pod, which is all that survives in the namespace. */
export const lostCluster: Scenario = {
  name: 'lost-cluster',
  needs: ['host-address'],
  async run(context) {
    const { shell, defer, print } = context;
    await provideS3(context);
    await bundleApplication(join(shell.folder, 'application.mjs'));
    await followInstallation(shell);
    await enableBackups(shell);
    await shell.run(
      `${inPod} sh -c 'cat > /tmp/application.mjs' < application.mjs`,
      ...manual('backups#Save the secrets of a release'),
    );
    // A rehearsal creates the secrets in another namespace.
    assert.equal(
      await shell.run(
        `${decryptSecrets} | kubectl create --namespace other --dry-run=client --output name --filename -`,
      ),
      'secret/raftdb-ca\nsecret/raftdb-root-token\nsecret/raftdb-s3',
    );
    assert.doesNotMatch(await shell.run(decryptSecrets), /"(namespace|uid)":/);
    const pods = [0, 1, 2].map((pod) => `raftdb-${pod}.raftdb-peers.${shell.name}.svc.cluster.local`);
    const { leaderFences, statuses } = await runDrill({
      endpoints: ['https://raftdb:8091'],
      otherUrls: ['raftdb-stale', ...pods].map((host) => `https://${host}:8091`),
      ca: await generatedCa(shell),
      startApplication: () => {
        const child = shell.start(`exec ${inPod} node /tmp/application.mjs`);
        defer(() => void child.kill());
        return child;
      },
      raftctl: (args) => shell.run(`${raftctl} ${args}`),
      backUp: () => shell.run(...backUp),
      restore: () => shell.run(...restore),
      destroy: () =>
        shell.run(
          'helm uninstall raftdb',
          'kubectl delete pvc,secrets,services --all',
          'kubectl delete configmap raftdb-ca',
        ),
      rebuild: async (flags) => {
        shell.write('flags.yaml', flags);
        await follow(shell, 'recovery-kubernetes#A lost cluster', [0, 1, 2, 3]);
        await follow(shell, 'backups#Back up on Kubernetes', [1]);
      },
    });
    await expectVoters(shell, 3);
    print(`recovered with the fences ${leaderFences.join(', ')}; reads by status: ${JSON.stringify(statuses)}`);
  },
};
