import { checkServerIdentity } from 'node:tls';
import type { PeerCertificate } from 'node:tls';
import { expect, it } from '@jest/globals';
import { at } from '../../../src/shared/lib/assert.js';
import { isNamed } from '../../../src/platform/tls/certificate-names.js';
import { describeWithHelm, render, renderNotes } from '../../support/helm/helm.js';
import { all, one } from '../../support/helm/manifests.js';
import type { Container, Manifest, PodSpec } from '../../support/helm/manifests.js';

/** Everything that asks the nodes. */
const askers = {
  secure: false,
  ...{ 'backup.enabled': true, 'metrics.serviceMonitor.enabled': true },
  ...{ 'ingress.enabled': true, 'ingress.hosts[0].host': 'a.example.com' },
};
const issued = { 'tls.certificate.enabled': true, 'tls.certificate.issuerName': 'internal-ca' };
const protocolOfNginx = 'nginx.ingress.kubernetes.io/backend-protocol';

const podOf = (objects: readonly Manifest[]): PodSpec => one(objects, 'StatefulSet').spec.template.spec;
const nodeOf = (objects: readonly Manifest[]): Container => podOf(objects).containers[0];
const backupPodOf = (objects: readonly Manifest[]): PodSpec =>
  one(objects, 'CronJob').spec.jobTemplate.spec.template.spec;

function valueOf({ env }: Container, name: string): string {
  return env.find((variable) => variable.name === name)?.value ?? '';
}

/** Value of an argument of the node; `pod`: whose it is. */
function argument(objects: readonly Manifest[], flag: string, pod = 'raftdb-0'): string {
  const found = nodeOf(objects).args.find((arg) => arg.startsWith(`--${flag}=`)) ?? '';
  return found.slice(flag.length + 3).replace('$(POD_NAME)', pod);
}

/** How what runs on during an upgrade asks the nodes: the Ingress, Prometheus and the backups. */
function steadySchemes(objects: readonly Manifest[]): string[] {
  const { annotations } = one(objects, 'Ingress').metadata;
  const [endpoint] = one(objects, 'ServiceMonitor').spec.endpoints;
  const url = valueOf(backupPodOf(objects).containers[0], 'RAFTDB_ENDPOINTS');
  return [annotations?.[protocolOfNginx] ?? 'HTTP', endpoint?.scheme ?? 'http', url.replace(/:.*/, '')];
}

function subjectOf(names: readonly string[]): PeerCertificate {
  return { subject: {}, subjectaltname: names.map((name) => `DNS:${name}`).join(', ') } as PeerCertificate;
}

describeWithHelm('the certificate of the chart', () => {
  const objects = render({ set: { ...askers, ...issued } });
  const { secretName, usages, dnsNames, issuerRef } = one(objects, 'Certificate').spec;
  const isValidFor = (host: string): boolean => checkServerIdentity(host, subjectOf(dnsNames)) === undefined;

  it('comes from the issuer that is named, for both directions, into the secret that the pods mount', () => {
    expect(issuerRef).toEqual({ name: 'internal-ca', kind: 'Issuer' });
    expect(usages).toEqual(expect.arrayContaining(['server auth', 'client auth']));
    const mounted = [podOf(objects), one(objects, 'Pod').spec, backupPodOf(objects)].map(({ volumes = [] }) =>
      volumes.flatMap(({ secret }) => secret?.secretName ?? []),
    );
    expect(mounted).toEqual([[secretName], [secretName], [secretName]]);
  });

  it('has the names at which the pods are dialled, and the one by which they find each other', () => {
    for (const pod of ['raftdb-0', 'raftdb-8']) {
      const hosts = ['haddr', 'raddr', 'join'].map((flag) => argument(objects, flag, pod).replace(/:\d+$/, ''));
      expect(hosts.filter((host) => !isValidFor(host))).toEqual([]);
    }
  });

  it('has each spelling of the services for clients, and the name behind a port that is forwarded', () => {
    const services = all(objects, 'Service').filter(({ spec }) => spec.clusterIP !== 'None');
    expect(services).toHaveLength(2);
    const spellings = services.flatMap(({ metadata: { name } }) =>
      ['', '.data', '.data.svc', '.data.svc.cluster.local'].map((end) => `${name}${end}`),
    );
    expect([...spellings, 'localhost'].filter((host) => !isValidFor(host))).toEqual([]);
    expect(isValidFor('raftdb.other.svc.cluster.local')).toBe(false);
  });

  it('makes its holders members, and no others that the same authority signs', () => {
    const members = argument(objects, 'peer-tls-names').split(',');
    expect(isNamed(subjectOf(dnsNames), members)).toBe(true);
    expect(isNamed(subjectOf(['raftdb-0.raftdb-peers.data.svc.cluster.local']), members)).toBe(true);
    expect(isNamed(subjectOf(['shop.data.svc.cluster.local']), members)).toBe(false);
  });
});

describeWithHelm('with TLS', () => {
  const objects = render({ set: { ...askers, 'tls.existingSecret': 'own' } });

  it('the nodes read the files as their user, and see renewed ones', () => {
    const { volumes = [], securityContext, containers } = podOf(objects);
    const volume = volumes.find(({ secret }) => secret?.secretName === 'own');
    const mount = containers[0].volumeMounts?.find(({ name }) => name === volume?.name);
    // The files belong to root and to the group of the pod. What is mounted by subPath stays as it was at the start.
    expect(securityContext).toMatchObject({ runAsUser: 65532, fsGroup: 65532 });
    expect((volume?.secret?.defaultMode ?? 0).toString(8)).toBe('440');
    expect(volume?.secret?.items).toBeUndefined();
    expect(mount).toEqual({ name: volume?.name, mountPath: argument(objects, 'tls-dir'), readOnly: true });
    expect([argument(objects, 'tls-mode'), argument(objects, 'peer-tls-mode')]).toEqual(['require', 'require']);
  });

  it('probes ask by HTTPS', () => {
    const { startupProbe, livenessProbe, readinessProbe } = nodeOf(objects);
    const probes = [startupProbe, livenessProbe, readinessProbe];
    expect(probes.map(({ httpGet }) => httpGet.scheme)).toEqual(['HTTPS', 'HTTPS', 'HTTPS']);
  });

  it('Prometheus, the Ingress and the backups do so too', () => {
    expect(steadySchemes(objects)).toEqual(['HTTPS', 'https', 'https']);
    const { tlsConfig } = at(one(objects, 'ServiceMonitor').spec.endpoints, 0);
    expect(tlsConfig?.ca.secret).toEqual({ name: 'own', key: 'ca.crt' });
    const { dnsNames } = one(render({ set: issued }), 'Certificate').spec;
    expect(checkServerIdentity(tlsConfig?.serverName ?? '', subjectOf(dnsNames))).toBeUndefined();
  });

  it('an annotation of the Ingress wins over that of the chart', () => {
    const path = `ingress.annotations.${protocolOfNginx.replaceAll('.', '\\.')}`;
    const own = render({ set: { ...askers, 'tls.existingSecret': 'own', [path]: 'GRPCS' } });
    expect(one(own, 'Ingress').metadata.annotations).toEqual({ [protocolOfNginx]: 'GRPCS' });
  });

  it('the pods of helm test and of the backups trust the authority, and see no key', () => {
    for (const { containers, volumes = [] } of [one(objects, 'Pod').spec, backupPodOf(objects)]) {
      const [container] = containers;
      const volume = volumes.find(({ secret }) => secret?.secretName === 'own');
      const mount = container.volumeMounts?.find(({ name }) => name === volume?.name);
      expect(volume?.secret?.items).toEqual([{ key: 'ca.crt', path: 'ca.crt' }]);
      expect(valueOf(container, 'RAFTDB_CACERT')).toBe(`${mount?.mountPath ?? '?'}/ca.crt`);
      expect(valueOf(container, 'RAFTDB_ENDPOINTS')).toBe('https://raftdb.data.svc.cluster.local:8091');
    }
  });

  it('the notes fetch the authority and ask by HTTPS', () => {
    const notes = renderNotes({ set: { secure: false, 'tls.existingSecret': 'own' } });
    expect(notes).toContain(`get secret own --output go-template='{{ index .data "ca.crt" | base64decode }}' > ca.crt`);
    expect(notes).toContain('curl --cacert ca.crt https://localhost:8091/key/foo');
    expect(notes).not.toMatch(/http:|tls\.mode/);
  });
});

describeWithHelm('a release that moves to TLS', () => {
  const set = { ...askers, 'tls.existingSecret': 'own' };

  it('has both ports take both at first, and asks by HTTP where some nodes know nothing else', () => {
    const first = render({ set: { ...set, 'tls.mode': 'accept' } });
    expect([argument(first, 'tls-mode'), argument(first, 'peer-tls-mode')]).toEqual(['accept', 'accept']);
    expect(steadySchemes(first)).toEqual(['HTTP', 'http', 'http']);
  });

  it('is told how to end that', () => {
    expect(renderNotes({ set: { ...set, 'tls.mode': 'accept' } })).toContain(
      'set tls.mode to require in your values file',
    );
  });

  it('had nothing of TLS before', () => {
    expect(steadySchemes(render({ set: askers }))).toEqual(['HTTP', 'http', 'http']);
    const without = JSON.stringify(render({ set: askers }).filter(({ metadata }) => metadata.name !== 'dashboard'));
    expect(without).not.toMatch(/tls|https:|HTTPS|CACERT|Certificate/);
  });
});
