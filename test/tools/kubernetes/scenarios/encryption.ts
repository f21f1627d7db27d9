import assert from 'node:assert/strict';
import { manual, valuesIn } from '../manual.js';
import type { Namespace } from '../namespace.js';
import { expectVoters, incarnationOf, installSecured, raftctl } from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { applyWithoutWaiting, change, edit } from '../values.js';
import { expectUnharmed } from './freeze.js';

const encrypt = '../guides/secrets#Encrypt the data';
const rotate = '../guides/secrets#Rotate the key';
const pods = ['raftdb-0', 'raftdb-1', 'raftdb-2'];
const password = 'correct-horse-battery';

export const encryption: Scenario = {
  name: 'encryption',
  async run(context) {
    const { shell, steps, writer } = context;
    await installSecured(context);
    await shell.run(`${raftctl} put shop/password ${password}`);
    await writer.startTraffic();
    assert.deepEqual(await podsThatShow(shell, password), pods);
    await steps.planned('encrypt the data', async () => {
      await shell.run(...manual(encrypt).slice(0, 1), ...manual(encrypt, 1));
      await change(shell, valuesIn(encrypt));
      await expectEncrypted(shell);
    });
    await steps.planned('rotate the key, and drop the old one', async () => {
      for (const block of [0, 1]) {
        await shell.run(...manual(rotate, block));
        await change(shell, await storeKeys(shell, `raftdb-keys-${block + 2}`, 'data-keys'));
        await expectEncrypted(shell);
      }
    });
    await steps.planned('a wrong key stops the rollout at the first pod', async () => {
      const others = await incarnationOf(shell, 'pods raftdb-0 raftdb-1');
      await shell.run('openssl rand -hex 32 > wrong-key');
      edit(shell, await storeKeys(shell, 'raftdb-keys-wrong', 'wrong-key'));
      await shell.run(applyWithoutWaiting);
      const exits = `kubectl get pod raftdb-2 --output jsonpath='{..lastState.terminated.exitCode} {..restartCount}'`;
      await shell.until(exits, /^2 [2-9]$/);
      await shell.until('kubectl logs raftdb-2', new RegExp(await keyId(shell)));
      assert.equal(await incarnationOf(shell, 'pods raftdb-0 raftdb-1'), others);
    });
    await steps.planned('the right key brings the pod back', async () => {
      await change(shell, { encryption: { existingSecret: 'raftdb-keys-3' } });
      await expectVoters(shell, 3);
      await expectEncrypted(shell);
    });
    await expectUnharmed(context);
  },
};

/** Puts a key file into a secret, as the manual does for the first one. @returns The values that name it. */
async function storeKeys(shell: Namespace, secret: string, file: string): Promise<object> {
  const commands = manual(encrypt, 1).map((line) => line.replace('raftdb-keys-1', secret).replace('data-keys', file));
  await shell.run(...commands);
  return { encryption: { existingSecret: secret } };
}

async function expectEncrypted(shell: Namespace): Promise<void> {
  await shell.until(`${raftctl} status`, new RegExp(`encrypted with key ${await keyId(shell)} on ${pods.join(', ')}`));
  assert.equal(await shell.run(`${raftctl} get shop/password`), password);
  assert.deepEqual(await podsThatShow(shell, password), []);
}

function keyId(shell: Namespace): Promise<string> {
  return shell.run('printf %s "$(head -n 1 data-keys)" | sha256sum | cut -c 1-16');
}

async function podsThatShow(shell: Namespace, text: string): Promise<string[]> {
  // grep exits with 1 if it finds nothing, and with 2 after an error.
  const search = `sh -c 'grep -rl ${text} /var/lib/raftdb; test $? -lt 2'`;
  const files = await Promise.all(pods.map((pod) => shell.run(`kubectl exec ${pod} -- ${search}`)));
  return pods.filter((_, index) => files[index] !== '');
}
