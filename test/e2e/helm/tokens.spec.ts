import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { at } from '../../../src/shared/lib/assert.js';
import { describeWithHelm, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { one, pathsOf } from '../../support/helm/manifests.js';
import type { Container, EnvVariable, Manifest, PodSpec } from '../../support/helm/manifests.js';

type Single = NonNullable<Values['set']>;

/** Everything that asks the nodes. */
const askers = {
  secure: false,
  ...{ 'backup.enabled': true, 'metrics.serviceMonitor.enabled': true },
  ...{ 'ingress.enabled': true, 'ingress.hosts[0].host': 'a.example.com' },
};
const tokens = { 'tokens.existingSecret': 'own', 'tls.mode': 'accept' };

const podOf = (objects: readonly Manifest[]): PodSpec => one(objects, 'StatefulSet').spec.template.spec;
const argumentsOf = (objects: readonly Manifest[]): readonly string[] => podOf(objects).containers[0].args;
const testOf = (objects: readonly Manifest[]): Container => one(objects, 'Pod').spec.containers[0];
const backupOf = (objects: readonly Manifest[]): Container =>
  one(objects, 'CronJob').spec.jobTemplate.spec.template.spec.containers[0];

/** The variables by which a program of the chart shows a token. */
function credentialsOf({ env }: Container): EnvVariable[] {
  return env.filter(({ name }) => name === 'RAFTDB_TOKEN');
}

describeWithHelm('with tokens', () => {
  const objects = render({ set: { ...askers, ...tokens } });

  it('the nodes read the root token as their user, from the secret that is named', () => {
    const { volumes = [], securityContext, containers } = podOf(objects);
    const volume = volumes.find(({ secret }) => secret?.secretName === 'own');
    const mount = containers[0].volumeMounts?.find(({ name }) => name === volume?.name);
    // The file belongs to root and to the group of the pod.
    expect(securityContext).toMatchObject({ runAsUser: 65532, fsGroup: 65532 });
    expect((volume?.secret?.defaultMode ?? 0).toString(8)).toBe('440');
    expect(volume?.secret?.items).toEqual([{ key: 'root-token', path: 'root-token' }]);
    expect(mount).toEqual({ name: volume?.name, mountPath: '/etc/raftdb-tokens', readOnly: true });
    expect(argumentsOf(objects)).toContain('--root-token-file=/etc/raftdb-tokens/root-token');
    // One that the chart made would change with each upgrade.
    expect(objects.filter(({ kind }) => kind === 'Secret')).toEqual([]);
  });

  it('helm test and the backups show the root token, or the backups one of their own', () => {
    const reference = { secretKeyRef: { name: 'own', key: 'other' } };
    const root = [{ name: 'RAFTDB_TOKEN', valueFrom: reference }];
    const set = { ...askers, ...tokens, 'tokens.rootKey': 'other' };
    expect([testOf, backupOf].map((find) => credentialsOf(find(render({ set }))))).toEqual([root, root]);
    const separate = render({ set: { ...set, 'backup.tokenSecret': 'backups' } });
    expect(credentialsOf(testOf(separate))).toEqual(root);
    expect(credentialsOf(backupOf(separate))).toEqual([
      { name: 'RAFTDB_TOKEN', valueFrom: { secretKeyRef: { name: 'backups', key: 'token' } } },
    ]);
  });

  it('Prometheus needs none unless one is named, and then nobody else sees the metrics', () => {
    const isOpen = (set: Single): boolean => argumentsOf(render({ set })).includes('--metrics-open=true');
    const named = { ...askers, ...tokens, 'metrics.serviceMonitor.tokenSecret': 'prometheus' };
    expect([isOpen({ ...askers, ...tokens }), isOpen(named), isOpen(tokens)]).toEqual([true, false, false]);
    const authorizations = [objects, render({ set: named })].map(
      (each) => one(each, 'ServiceMonitor').spec.endpoints[0]?.authorization,
    );
    expect(authorizations).toEqual([undefined, { credentials: { name: 'prometheus', key: 'token' } }]);
    const closed = render({ set: { ...askers, ...tokens, 'settings.metrics-open': false } });
    expect(argumentsOf(closed).filter((arg) => arg.includes('metrics'))).toEqual(['--metrics-open=false']);
  });

  it('the Ingress lets out what a token for keys is good for, and no administration', () => {
    const [, ...prefixes] = at(pathsOf(objects), 0).split(' ');
    const api = JSON.parse(readFileSync('test/support/http/openapi.json', 'utf8')) as { readonly paths: object };
    const isOut = (path: string): boolean => prefixes.some((prefix) => `${path}/`.startsWith(`${prefix}/`));
    const inside = Object.keys(api.paths).filter((path) => !isOut(path));
    const administration = [
      '/backup',
      '/restore',
      '/erase/{path}',
      '/join',
      '/limit',
      '/schema',
      '/schema/concealed',
      '/status',
      '/token',
      '/token/{id}',
    ];
    const others = ['/session', '/livez', '/readyz', '/metrics'];
    expect(inside.filter((path) => !/^\/(cluster|rights)(\/|$)/.test(path)).sort()).toEqual(
      [...administration, ...others].sort(),
    );
    expect(pathsOf(render({ set: { ...askers, ...tokens, 'ingress.paths[0]': '/key' } }))).toEqual([
      'a.example.com /key',
    ]);
  });

  it('the notes ask with a new token, and say how to require tokens in a cluster that had none', () => {
    const notes = renderNotes({ set: { ...askers, ...tokens } });
    expect(notes).toContain('raftctl token create me --admin');
    const asking = notes.split('\n').filter((line) => line.startsWith('  curl '));
    expect(asking.filter((line) => !line.startsWith('  curl -H "Authorization: Bearer $TOKEN" '))).toEqual([]);
    expect(asking.at(-1)).toBe(
      `  curl -H "Authorization: Bearer $TOKEN" http://localhost:8091/rights -X PUT -d '{"required": true}'`,
    );
    expect(notes).not.toContain('the API has no authentication');
  });
});

describeWithHelm('without tokens', () => {
  it('nothing shows one, and the Ingress lets out the keys alone', () => {
    const objects = render({ set: askers });
    expect([testOf, backupOf].flatMap((find) => credentialsOf(find(objects)))).toEqual([]);
    expect(argumentsOf(objects).filter((arg) => /token|metrics/.test(arg))).toEqual([]);
    expect(podOf(objects).volumes?.filter(({ secret }) => secret !== undefined)).toEqual([]);
    expect(pathsOf(objects)).toEqual(['a.example.com /key']);
    expect(renderNotes({ set: askers })).not.toContain('$TOKEN');
    expect(renderNotes({ set: askers })).toContain('the API has no authentication');
  });
});
