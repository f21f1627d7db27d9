import assert from 'node:assert/strict';
import { at } from '../../../../src/shared/lib/assert.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { manual, valuesIn } from '../manual.js';
import type { Namespace } from '../namespace.js';
import { expectVoters, install, raftctl } from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { change } from '../values.js';
import { backUp } from './backups.js';

const hourMs = 3_600_000;

export const security: Scenario = {
  name: 'security',
  async run(context) {
    const { shell, steps, writer } = context;
    const connection = { endpoints: 'https://raftdb:8091', tls: { ca: await writeCertificate(shell) } };
    await install(context);
    await steps.planned('accept TLS', async () => {
      await shell.run(...manual('tls#On Kubernetes'));
      await change(shell, valuesIn('tls#On Kubernetes'));
    });
    await steps.planned('require TLS', async () => {
      await writer.connect(connection);
      await change(shell, { tls: { mode: undefined } });
      await shell.refused('kubectl exec writer -- raftctl --endpoints http://raftdb:8091 --timeout 2s status');
    });
    await steps.planned('introduce and require tokens', async () => {
      await shell.run(...manual('tokens#On Kubernetes'));
      await change(shell, valuesIn('tokens#On Kubernetes'));
      const commands = manual('tokens#On Kubernetes', 1);
      await writer.connect({ ...connection, token: await shell.run(at(commands, 0)) });
      await shell.run(at(commands, 1), `${raftctl} status`);
      assert.match(await shell.refused('kubectl exec raftdb-0 -- env -u RAFTDB_TOKEN_FILE raftctl ls'), /token/);
    });
    await steps.planned('scale down, test and back up with both', async () => {
      await change(shell, { replicaCount: 1, backup: { enabled: true } });
      await expectVoters(shell, 1);
      await shell.run('helm test raftdb', ...backUp);
    });
  },
};

/** Writes the files that the manual expects. @returns The CA. */
export async function writeCertificate(shell: Namespace): Promise<string> {
  const validity = { notBefore: new Date(Date.now() - hourMs), notAfter: new Date(Date.now() + hourMs) };
  const authority = await makeAuthority('test', validity);
  const names = ['*.raftdb-peers', 'raftdb-peers', 'raftdb'].map((name) => `${name}.${shell.name}.svc.cluster.local`);
  const { cert, key } = await issueCertificate(authority, ['raftdb', ...names], validity);
  shell.write('tls.crt', cert);
  shell.write('tls.key', key);
  shell.write('ca.crt', authority.cert);
  return authority.cert;
}
