import assert from 'node:assert/strict';
import { at } from '../../../../src/lib/assert.js';
import { manual } from '../manual.js';
import { splitImage } from '../options.js';
import {
  eviction,
  expectRefusal,
  expectVoters,
  helmUpgrade,
  incarnationOf,
  install,
  installSecured,
  nodePods,
  raftctl,
  untilReady,
} from '../scenario.js';
import type { Scenario } from '../scenario.js';

export const upgrade: Scenario = {
  name: 'upgrade',
  needs: ['previous-image', 'previous-chart'],
  async run(context) {
    const { shell, steps, options } = context;
    const previous = splitImage(options['previous-image']);
    assert.equal(previous.REPOSITORY, shell.env.REPOSITORY, 'the two images may differ only in their tags');
    const expectImage = async (image: string): Promise<void> => {
      const images = await shell.run(
        `kubectl get ${nodePods} --output jsonpath='{.items[*].spec.containers[0].image}'`,
      );
      assert.deepEqual(images.split(' '), [image, image, image]);
    };
    shell.copyChart(options['previous-chart'], 'previous');
    await install(
      context,
      `helm install raftdb ./previous --set image.repository="$REPOSITORY" --set-string image.tag=${previous.TAG} --wait`,
    );
    await steps.planned('upgrade from the previous release', async () => {
      // Nodes before 0.3.0 cannot scale down.
      if (/^version: ['"]?0\.[12]\./m.test(await shell.run('helm show chart ./previous'))) {
        const scaleDown = `${helmUpgrade} --set-string image.tag="$TAG" --set replicaCount=1`;
        await expectRefusal(shell, scaleDown, /Upgrade them first/);
      }
      await shell.run(...manual('kubernetes-operations#Upgrade'));
      await expectImage(options.image);
    });
    await steps.planned('roll back to it', async () => {
      await shell.run('helm rollback raftdb 1 --wait');
      await expectImage(options['previous-image']);
    });
    await steps.planned('upgrade with --reuse-values, and raise the level', async () => {
      await shell.run('helm upgrade raftdb ./helm --reuse-values --set-string image.tag="$TAG" --wait');
      await expectImage(options.image);
      await shell.run('helm test raftdb', `${raftctl} level raise`);
    });
  },
};

export const scale: Scenario = {
  name: 'scale',
  async run(context) {
    const { shell, steps } = context;
    const commands = manual('kubernetes-operations#Scale');
    await installSecured(context);
    const first = await incarnationOf(shell, 'pod raftdb-0');
    await steps.planned('3 to 5', async () => {
      await shell.run(at(commands, 0));
      await expectVoters(shell, 5);
    });
    await steps.planned('5 to 3 with the leader leaving, then an eviction', async () => {
      await shell.run(`${raftctl} leader transfer raftdb-4`, at(commands, 1));
      await expectVoters(shell, 3);
      await shell.run(eviction(shell, 'raftdb-2'));
    });
    await steps.planned('3 to 1', async () => {
      await shell.run(at(commands, 2));
      await expectVoters(shell, 1);
      await untilReady(shell, 1);
    });
    await steps.planned('1 to 3 on the old volumes', async () => {
      await shell.run(at(commands, 1));
      await expectVoters(shell, 3);
    });
    await steps.planned('roll back to one node', async () => {
      await shell.run(...manual('kubernetes-operations#Upgrade', 1));
      await expectVoters(shell, 1);
      await untilReady(shell, 1);
    });
    assert.equal(await incarnationOf(shell, 'pod raftdb-0'), first, 'scaling restarted a pod');
  },
};
