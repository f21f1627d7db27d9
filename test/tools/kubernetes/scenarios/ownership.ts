import assert from 'node:assert/strict';
import { manual } from '../manual.js';
import type { Namespace } from '../namespace.js';
import {
  connectSecurely,
  expectVoters,
  incarnationOf,
  installPrevious,
  previousAllKeys,
  raftctl,
  untilReady,
} from '../scenario.js';
import type { Context, Scenario } from '../scenario.js';
import { apply, change, edit } from '../values.js';
import { writeCertificate } from './security.js';

const shop = { serviceAccount: 'shop', write: ['shop/'] };
const former = { serviceAccount: 'former', write: ['former/'] };
const secure = { secure: true, access: [shop, former] };
const credentials = 'secret/raftdb-ca secret/raftdb-root-token configmap/raftdb-ca';

export const foreignObjects: Scenario = {
  name: 'foreign',
  async run(context) {
    const { shell, steps } = context;
    await writeCertificate(shell);
    await shell.run(
      'kubectl create secret tls raftdb-tls --cert=tls.crt --key=tls.key',
      'kubectl create serviceaccount raftdb-secrets',
    );
    const expectUntouched = await remember(shell, 'secret/raftdb-tls serviceaccount/raftdb-secrets');
    edit(shell, secure);
    await steps.planned('a name in use is refused; another one works', async () => {
      await expectCollisionsRefused(shell);
      await change(shell, { tls: { secretName: 'raftdb-nodes' } });
      await connect(context);
      await expectUntouched();
    });
    await reinstall(context, 'raftdb-nodes');
    await expectUntouched();
    await steps.planned('move to the default name beside an Ingress secret', async () => {
      await change(shell, { tls: undefined, ingress: { tls: [{ secretName: 'raftdb-tls' }] } });
      await shell.run('kubectl get secret raftdb-node-tls');
      await expectUntouched();
    });
  },
};

export const secureUpgrade: Scenario = {
  name: 'secure-upgrade',
  needs: ['previous-image', 'previous-chart'],
  async run(context) {
    const { shell, steps } = context;
    edit(shell, secure);
    await installPrevious(context);
    await connect(context, previousAllKeys);
    const expectCredentialsKept = await remember(shell, credentials);
    await steps.planned('upgrade a secure release', async () => {
      const tokens = await tokenIds(shell);
      const expectCertificateKept = await remember(shell, 'secret/raftdb-tls');
      await shell.run(apply, 'helm test raftdb', writeAs(shell, 'shop'), writeAs(shell, 'former'));
      await expectCertificateKept();
      assert.equal(await tokenIds(shell), tokens);
    });
    await steps.planned('renew the certificate of the previous release', async () => {
      await shell.run(...manual('kubernetes#Generated secrets'));
      await shell.until('kubectl logs raftdb-0', /is renewed/);
    });
    await reinstall(context, 'raftdb-tls');
    await steps.planned('removing an access entry restarts no pod', async () => {
      // Like Argo CD's comparison, the manifest omits hooks.
      const compared = 'helm get manifest raftdb | sha256sum';
      const [pods, manifest] = [await incarnationOf(shell), await shell.run(compared)];
      await change(shell, { access: [shop] });
      await shell.run(writeAs(shell, 'shop'));
      assert.match(await shell.refused(writeAs(shell, 'former')), /no token is bound/);
      assert.notEqual(await shell.run(compared), manifest);
      assert.equal(await incarnationOf(shell), pods);
    });
    await expectCredentialsKept();
  },
};

/** @returns A check that nobody has written or replaced these objects since. */
async function remember(shell: Namespace, objects: string): Promise<() => Promise<void>> {
  const versions = `kubectl get ${objects} --output custom-columns=NAME:.metadata.name,VERSION:.metadata.resourceVersion`;
  const before = await shell.run(versions);
  return async () => {
    assert.equal(await shell.run(versions), before);
  };
}

/** Leaves a failed release behind. */
async function expectCollisionsRefused(shell: Namespace): Promise<void> {
  const certificate = '--set tls.certificate.enabled=true --set tls.certificate.issuerName=ca';
  assert.match(await shell.refused(`${apply} ${certificate}`), /cert-manager would overwrite it/);

  await shell.run('kubectl create serviceaccount raftdb-secrets-hook');
  assert.match(await shell.refused(apply), /a hook of the chart would delete it/);
  await shell.run('kubectl delete serviceaccount raftdb-secrets-hook');

  await shell.refused(apply);
  assert.match(await shell.run('kubectl logs job/raftdb-secrets'), /raftdb-tls exists.*tls\.secretName/);
  assert.equal(await shell.run(`kubectl get ${credentials} statefulset/raftdb --ignore-not-found --output name`), '');
}

/** Creates the service accounts, and starts the writer with a CA and a token that it keeps to the end. */
async function connect({ shell, writer }: Context, allKeys?: string): Promise<void> {
  await shell.run('kubectl create serviceaccount shop', 'kubectl create serviceaccount former');
  await connectSecurely({ shell, writer }, allKeys);
  await writer.check();
}

async function reinstall({ shell, steps }: Context, tlsSecret: string): Promise<void> {
  const tokens = await tokenIds(shell);
  const expectKept = await remember(shell, `${credentials} secret/${tlsSecret}`);
  await steps.fault('uninstall and install again', async () => {
    await shell.run('helm uninstall raftdb --wait');
    await untilReady(shell, 0);
    await shell.run(apply, writeAs(shell, 'shop'));
    await expectVoters(shell, 3);
    await expectKept();
    assert.equal(await tokenIds(shell), tokens);
  });
}

function tokenIds(shell: Namespace): Promise<string> {
  return shell.run(`${raftctl} token list --output json | grep -o '"id": *"[^"]*"' | sort`);
}

/** The command that writes under the prefix of a service account, with its identity. */
function writeAs(shell: Namespace, account: string): string {
  const token = `"$(kubectl create token ${account} --audience raftdb.${shell.name})"`;
  return `kubectl exec raftdb-0 -- env -u RAFTDB_TOKEN_FILE RAFTDB_TOKEN=${token} raftctl put ${account}/greeting hello`;
}
