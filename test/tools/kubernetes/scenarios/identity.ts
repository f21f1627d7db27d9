import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { follow, manual } from '../manual.js';
import type { Namespace } from '../namespace.js';
import { connectSecurely, followInstallation, incarnationOf, raftctl, untilReady } from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { change, edit } from '../values.js';

const inShop = 'kubectl exec shop --';
const generated = `kubectl get secret/raftdb-ca secret/raftdb-root-token configmap/raftdb-ca --output jsonpath='{..data}' | sha256sum`;

/** It takes over ten minutes, the shortest lifetime that Kubernetes gives a token. */
export const identity: Scenario = {
  name: 'identity',
  async run({ shell, steps, writer }) {
    await steps.planned('secure install; a pod writes only its prefix', async () => {
      await installWithShop(shell);
      assert.match(await shell.refused(`${inShop} raftctl put flags/a 1`), /does not allow/);
      assert.match(await shell.refused(`${inShop} env -u RAFTDB_TOKEN_FILE raftctl ls`), /token/);
      const usualToken = '--token-file /var/run/secrets/kubernetes.io/serviceaccount/token';
      assert.match(await shell.refused(`${inShop} raftctl ${usualToken} get shop/greeting`), /another audience/);
      await shell.refused('kubectl get role raftdb-secrets-hook');
      await shell.run('helm test raftdb');
      await expectReachable(shell);
      await connectSecurely({ shell, writer });
    });
    const holder = await startWork(shell);
    await steps.planned('change access, renew the certificate, roll back', async () => {
      const before = [await shell.run(generated), await incarnationOf(shell)];
      edit(shell, { access: [{ serviceAccount: 'shop', write: ['flags/', 'shop/'] }] });
      await shell.run(...manual('kubernetes#Change access'), `${inShop} raftctl put flags/a 1`);
      await shell.run(...manual('kubernetes#Generated secrets'), 'helm rollback raftdb 1');
      await shell.until('kubectl logs raftdb-0', /is renewed/);
      assert.match(await shell.refused(`${inShop} raftctl put flags/a 2`), /does not allow/);
      assert.deepEqual([await shell.run(generated), await incarnationOf(shell)], before);
    });
    await steps.planned('a lock and a watch outlast the first token', async () => {
      const [, claims = ''] = (await shell.run(`${inShop} cut -d . -f 1,2 /tmp/first-token`)).split('.');
      const { exp } = JSON.parse(Buffer.from(claims, 'base64url').toString()) as { exp: number };
      // By then the lock would have expired without a renewal by the next token.
      await sleep((exp + 20) * 1000 - Date.now());
      assert.match(
        await shell.refused(`${inShop} raftctl --token-file /tmp/first-token get shop/greeting`),
        /has expired/,
      );
      assert.deepEqual(await holderOf(shell), holder);
      await shell.run(`${inShop} raftctl put shop/greeting again`);
      await shell.until(`${inShop} cat /tmp/watch`, /again/);
    });
    await steps.planned('the pod is refused once access is deleted', async () => {
      await change(shell, { access: undefined });
      assert.match(await shell.refused(`${inShop} raftctl put shop/greeting late`), /no token is bound/);
      await shell.until(`${inShop} cat /tmp/lock`, /revoked/);
    });
  },
};

/** Installs a secured cluster, and the pod `shop`, which authenticates as its service account. */
export async function installWithShop(shell: Namespace): Promise<void> {
  await followInstallation(shell);
  await follow(shell, 'kubernetes#Connect an application');
  await shell.until(`${raftctl} get shop/greeting`, /hello/);
  await untilReady(shell, 3);
}

/** The API, the console and the explorer respond on a forwarded port. */
async function expectReachable(shell: Namespace): Promise<void> {
  const section = 'kubernetes#Reach the API and the console';
  const forwarding = shell.start(`exec ${manual(section).join('')}`);
  try {
    await Promise.race([once(forwarding.stdout, 'data'), once(forwarding, 'exit')]);
    assert.equal(await shell.run(manual(section, 1).join(' && ')), '{"shop/greeting":"hello"}');
    for (const page of ['ui', 'docs']) {
      assert.match(await shell.run(`curl --fail --location --cacert ca.crt https://localhost:8091/${page}`), /<html/);
    }
  } finally {
    forwarding.kill();
  }
}

/** Leaves a lock and a watch running in the pod. */
export async function startWork(shell: Namespace): Promise<string> {
  await shell.run(
    `${inShop} cp /var/run/raftdb/token /tmp/first-token`,
    `${inShop} sh -c 'raftctl watch shop/greeting >/tmp/watch 2>&1 &'`,
    `${inShop} sh -c 'raftctl lock shop/job --ttl 15s -- sleep 3600 >/tmp/lock 2>&1 &'`,
  );
  await shell.until(
    `${raftctl} locks --output json`,
    new RegExp(`kubernetes:system:serviceaccount:${shell.name}:shop`),
  );
  return holderOf(shell);
}

export function holderOf(shell: Namespace): Promise<string> {
  return shell.run(`${raftctl} locks --output json | grep -o '"fence": *[0-9]*'`);
}
