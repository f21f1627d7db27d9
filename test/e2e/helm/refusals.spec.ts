import { expect, it } from '@jest/globals';
import { settingTable } from '../../../src/platform/config/table/settings.js';
import { describeWithHelm, refusal, render } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';

type Single = NonNullable<Values['set']>;

describeWithHelm('the chart refuses, and says what would be right:', () => {
  it.each<[string, Single, string]>([
    [
      'an even number',
      { replicaCount: 4 },
      'an even number tolerates no more failures than 3 nodes do. Use an odd number',
    ],
    ['Postgres without its secret', { 'storage.kind': 'postgres' }, 'name the secret with the URL of the server'],
    [
      'a certificate of nobody',
      { 'tls.certificate.enabled': true },
      'tls.certificate.enabled is true: name the issuer in tls.certificate.issuerName',
    ],
    [
      'two certificates',
      { 'tls.certificate.enabled': true, 'tls.certificate.issuerName': 'ca', 'tls.existingSecret': 'own' },
      'tls.existingSecret names a secret: set only one of them',
    ],
    [
      'a token for backups of nodes that have none',
      { secure: false, 'backup.tokenSecret': 'own' },
      'backup.tokenSecret is own, and the nodes have no tokens: name the secret with the root token in tokens.existingSecret',
    ],
    [
      'one for Prometheus',
      { secure: false, 'metrics.serviceMonitor.tokenSecret': 'own' },
      'metrics.serviceMonitor.tokenSecret is own, and the nodes have no tokens',
    ],
    [
      'another root token that is nowhere',
      { secure: false, 'settings.root-token-reset': true },
      'settings.root-token-reset takes the new root token from a secret: name it in tokens.existingSecret',
    ],
    ['issuers without tokens', { secure: false, 'settings.jwt-issuers': 'a' }, 'protect nothing without a root token'],
    ['one port for both', { 'ports.raft': 8091 }, 'ports.http and ports.raft are both 8091: they must differ'],
    ['an Ingress for nobody', { 'ingress.enabled': true }, 'name at least one host in ingress.hosts'],
    [
      'ranges for a load balancer that is none',
      { 'service.loadBalancerSourceRanges[0]': '192.0.2.0/24' },
      'service.loadBalancerSourceRanges needs service.type: LoadBalancer',
    ],
    ['S3 without a bucket', { 'backup.s3.existingSecret': 'keys' }, 'set backup.s3.url'],
    ['more members than nodes', { memberCount: 5 }, 'there cannot be more members than nodes'],
    [
      'an end before the node has stopped',
      { 'termination.gracePeriodSeconds': 20 },
      'it must exceed preStopSeconds and shutdownSeconds together (25)',
    ],
  ])('%s', (_what, set, message) => {
    expect(refusal(set)).toContain(message);
  });
});

/** Versions of helm differ in their words: the name of the value and the bound are in all of them. */
describeWithHelm('the schema refuses', () => {
  it.each<[string, Single, RegExp]>([
    ['no nodes', { replicaCount: 0 }, /replicaCount.*\b1\b/],
    ['a recovery without its ticket', { recovery: 'raftdb-0' }, /recovery.*pattern/],
    ['too many', { replicaCount: 11 }, /replicaCount.*\b9\b/],
    ['a number that is a text', { replicaCount: 'three' }, /replicaCount.*integer/],
    ['a value that it does not know', { replicas: 3 }, /replicas.* not allowed/],
    ['one of a group', { 'storage.sise': '1Gi' }, /sise.* not allowed/],
    ['another storage', { 'storage.kind': 'mysql' }, /storage[./]kind.*sqlite/],
    ['another mode of TLS', { 'tls.mode': 'maybe' }, /tls[./]mode.*require/],
    ['a root token without its key', { 'tokens.rootKey': '' }, /tokens[./]rootKey.*\b1\b/],
    ['a size without a unit', { 'storage.size': 'big' }, /storage[./]size.*pattern/],
    ['root', { 'podSecurityContext.runAsUser': 0 }, /podSecurityContext[./]runAsUser.*\b1\b/],
    ['a path without its slash', { 'ingress.paths[0]': 'key' }, /ingress[./]paths.*pattern/],
    ['a setting that there is not', { 'settings.election-timeout': 5 }, /election-timeout/],
    ['a setting that the chart makes', { 'settings.members-file': '/x' }, /members-file/],
    ['a memory limit in another unit', { 'resources.limits.memory': '1GiB' }, /resources[./]limits[./]memory.*pattern/],
  ])('%s', (_what, set, message) => {
    expect(refusal(set)).toMatch(message);
  });
});

describeWithHelm('the chart takes', () => {
  it('an even number where it is asked for', () => {
    const objects = render({ set: { replicaCount: 4, allowEvenReplicas: true } });
    expect(one(objects, 'PodDisruptionBudget').spec.minAvailable).toBe(3);
  });

  it('every setting of a node but those that it makes itself', () => {
    const made =
      'id haddr raddr http-bind raft-bind join bootstrap-expect learner replace members-file storage log-format';
    const others = [
      'shutdown-timeout-ms',
      'postgres-url',
      'postgres-password-file',
      'postgres-schema',
      'postgres-schema-preferred',
    ];
    const tokens = ['root-token-file', 'join-token-file', 'encryption-key-file'];
    const flags = settingTable.map(({ flag }) => flag?.slice(2)).filter((flag) => flag !== undefined);
    const tls = flags.filter((flag) => /^(peer-)?tls-/.test(flag));
    const own = new Set([...made.split(' '), ...others, ...tokens, ...tls]);
    for (const flag of flags) {
      const given = {
        set: { [`settings.${flag}`]: 1, secure: false, 'tls.existingSecret': 'own', 'tokens.existingSecret': 'own' },
      };
      expect([flag, own.has(flag) ? refusal(given.set) !== '' : render(given).length > 0]).toEqual([flag, true]);
    }
  });
});
