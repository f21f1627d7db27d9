import assert from 'node:assert/strict';
import { manual, valuesIn } from '../manual.js';
import { valuesFile } from '../namespace.js';
import {
  eviction,
  expectImage,
  expectRefusal,
  expectVoters,
  incarnationOf,
  installPrevious,
  installSecured,
  raftctl,
  untilReady,
} from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { apply, change, edit } from '../values.js';

export const upgrade: Scenario = {
  name: 'upgrade',
  needs: ['previous-image', 'previous-chart'],
  async run(context) {
    const { shell, steps, writer, options } = context;
    const level = `${raftctl} level --output json | grep -o '"level": *[0-9]*' | head -n 1`;
    edit(shell, { secure: undefined });
    await installPrevious(context, '--set metrics.dashboard.enabled=true');
    await writer.connect();
    await writer.check();
    const previousLevel = await shell.run(level);
    await steps.planned('collect the values; upgrade from the previous release', async () => {
      await shell.run(
        ...manual('kubernetes-operations#Collect the values of a release'),
        `mv deployed-values.yaml ${valuesFile}`,
      );
      edit(shell, { image: { tag: shell.env.TAG } });
      await expectRefusal(shell, apply, /set secure: false/);
      await change(shell, { secure: false });
      await expectImage(shell, options.image);
      assert.equal(await shell.run('kubectl get configmap raftdb-dashboard', level), previousLevel);
    });
    await steps.planned('roll back before the level rises', async () => {
      await shell.run(...manual('kubernetes-operations#Upgrade'));
      await expectImage(shell, options['previous-image']);
    });
    await steps.planned('upgrade with --reuse-values, and raise the level', async () => {
      await shell.run('helm upgrade raftdb ./helm --reuse-values --set-string image.tag="$TAG" --wait');
      await expectImage(shell, options.image);
      await shell.run('helm test raftdb', `${raftctl} level raise`);
    });
  },
};

export const scale: Scenario = {
  name: 'scale',
  async run(context) {
    const { shell, steps } = context;
    await installSecured(context);
    const first = await incarnationOf(shell, 'pod raftdb-0');
    await steps.planned('3 to 5', async () => {
      await change(shell, valuesIn('kubernetes-operations#Scale'));
      await expectVoters(shell, 5);
    });
    await steps.planned('5 to 3 with the leader leaving, then an eviction', async () => {
      await shell.run(`${raftctl} leader transfer raftdb-4`);
      await change(shell, { replicaCount: 3 });
      await expectVoters(shell, 3);
      await shell.run(eviction(shell, 'raftdb-2'));
    });
    await steps.planned('3 to 1', async () => {
      await change(shell, { replicaCount: 1 });
      await expectVoters(shell, 1);
      await untilReady(shell, 1);
    });
    await steps.planned('1 to 3 on the old volumes', async () => {
      await change(shell, { replicaCount: undefined });
      await expectVoters(shell, 3);
    });
    await steps.planned('roll back to one node', async () => {
      await shell.run(...manual('kubernetes-operations#Upgrade'));
      await expectVoters(shell, 1);
      await untilReady(shell, 1);
    });
    assert.equal(await incarnationOf(shell, 'pod raftdb-0'), first, 'scaling restarted a pod');
  },
};
