import { expect, it } from '@jest/globals';
import { describeWithHelm, render } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';

const exposed = { secure: true, 'ingress.enabled': true, 'ingress.hosts[0].host': 'kv.example.com' };
const schemeKey = 'traefik.ingress.kubernetes.io/service.serversscheme';
const transportKey = 'traefik.ingress.kubernetes.io/service.serverstransport';
const scheme = { [schemeKey]: 'https' };
const both = { ...scheme, [transportKey]: 'data-raftdb@kubernetescrd' };
const ownTransport = { [`service.annotations.${transportKey.replaceAll('.', '\\.')}`]: 'own@file' };
const clusters = {
  unknown: [],
  'without the CRD': ['--api-versions=apps/v1/StatefulSet'],
  'with the CRD': ['--api-versions=apps/v1/StatefulSet,traefik.io/v1alpha1/ServersTransport'],
};

describeWithHelm('behind Traefik', () => {
  it.each([
    ['with the CRD', {}, both, true],
    ['with the CRD', { 'ingress.className': 'nginx' }, scheme, false],
    ['with the CRD', { 'ingress.className': 'internal', 'ingress.traefikTransport': true }, both, true],
    ['with the CRD', { 'ingress.traefikTransport': false }, scheme, false],
    ['with the CRD', ownTransport, { ...scheme, [transportKey]: 'own@file' }, false],
    ['with the CRD', { 'tls.mode': 'accept' }, undefined, false],
    ['with the CRD', { 'ingress.enabled': false }, undefined, false],
    ['without the CRD', { 'ingress.className': 'traefik' }, scheme, false],
    ['unknown', { 'ingress.className': 'traefik' }, both, true],
    ['unknown', {}, scheme, false],
  ] as const)('the service has the right annotations (cluster %s, %j)', (cluster, set, annotations, hasTransport) => {
    const objects = render({ set: { ...exposed, ...set }, flags: clusters[cluster] });
    expect(one(objects, 'Service', 'raftdb').metadata.annotations).toEqual(annotations);
    const spec = { serverName: 'raftdb.data.svc.cluster.local', rootCAsSecrets: ['raftdb-tls'] };
    expect(objects.filter(({ kind }) => kind === 'ServersTransport')).toMatchObject(
      hasTransport ? [{ metadata: { name: 'raftdb', namespace: 'data' }, spec }] : [],
    );
  });

  it('the annotation collapses repeated hyphens, as Traefik does in the name of a transport', () => {
    const objects = render({ set: exposed, flags: clusters['with the CRD'], namespace: 'a--b', release: 'raftdb---c' });
    expect(one(objects, 'Service', 'raftdb---c').metadata.annotations?.[transportKey]).toBe(
      'a-b-raftdb-c@kubernetescrd',
    );
  });
});
