import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { stringify } from 'yaml';
import { chart, describeWithHelm, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { all, one } from '../../support/helm/manifests.js';

const scratch = mkdtempSync(join(tmpdir(), 'raftdb-chart-platforms-'));

afterAll(() => {
  rmSync(scratch, { recursive: true });
});

/** A chart that has this one as its dependency, once for each key of `values`. */
function umbrella(values: Readonly<Record<string, object>>, subchart = chart): string {
  const folder = mkdtempSync(join(scratch, 'umbrella-'));
  cpSync(subchart, join(folder, 'charts/raftdb'), { recursive: true });
  const dependencies = Object.keys(values).map((alias) => ({
    name: 'raftdb',
    version: '*',
    alias,
    condition: `${alias}.enabled`,
  }));
  writeFileSync(
    join(folder, 'Chart.yaml'),
    stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies }),
  );
  writeFileSync(join(folder, 'values.yaml'), stringify(values));
  return folder;
}

/** A copy of the chart in which a template finds `found` when it looks up StatefulSets; `helm template` looks up nothing. */
function connected(template: string, found: object): string {
  const folder = mkdtempSync(join(scratch, 'connected-'));
  cpSync(chart, folder, { recursive: true });
  const file = join(folder, 'templates', template);
  const result = `(fromJson ${JSON.stringify(JSON.stringify(found))})`;
  writeFileSync(file, readFileSync(file, 'utf8').replace(/\(lookup "apps\/v1" "StatefulSet" .*\)/, result));
  return folder;
}

describeWithHelm('in a service mesh', () => {
  it.each([
    ['without TLS', { secure: false }, undefined],
    ['with TLS', { 'tls.existingSecret': 'tls' }, 'https'],
    ['with TLS beside plaintext', { 'tls.existingSecret': 'tls', 'tls.mode': 'accept' }, 'tcp'],
  ])('%s, all services declare what the ports speak, under unchanged names', (_what, set, protocol) => {
    const ports = all(render({ set }), 'Service').flatMap(({ spec }) => spec.ports);
    const http = ['http', protocol];
    expect(ports.map(({ name, appProtocol }) => [name, appProtocol]).sort()).toEqual([
      http,
      http,
      http,
      ['raft', 'tcp'],
    ]);
  });

  it('the tunnel port is open to the nodes and the named clients alone', () => {
    const policyOf = (set: NonNullable<Values['set']>) =>
      one(render({ variant: 'restricted', set }), 'NetworkPolicy').spec.ingress;
    const tunnel = { port: 15008, protocol: 'TCP' };
    const expected = policyOf({}).map((rule) => ({ ...rule, ports: [...rule.ports, tunnel] }));
    expect(policyOf({ 'networkPolicy.extraPorts[0]': 15008 })).toEqual(expected);
  });
});

describeWithHelm('with Argo CD', () => {
  it('the access job runs after the nodes, and before everything else that can stay unhealthy', () => {
    const set = { secure: true, 'backup.enabled': true, 'service.type': 'LoadBalancer' };
    const objects = render({ variant: 'ingress', set });
    const kindsIn = (wave: string): string[] =>
      objects
        .filter(({ metadata }) => (metadata.annotations?.['argocd.argoproj.io/sync-wave'] ?? '0') === wave)
        .map(({ kind }) => kind)
        .sort();
    const { metadata, spec } = one(objects, 'Job', 'raftdb-access');
    expect(metadata.annotations).toMatchObject({
      'argocd.argoproj.io/hook': 'Sync',
      'argocd.argoproj.io/sync-wave': '1',
    });
    expect(kindsIn('0')).toContain('StatefulSet');
    expect(kindsIn('2')).toEqual(['CronJob', 'Ingress', 'Job', 'PersistentVolumeClaim', 'Service']);
    expect(spec.template.spec.containers[0].env[0]?.value).toMatch(/^https:\/\/raftdb-0\.raftdb-peers\./);
  });

  it('the claim with the backups is neither pruned nor deleted', () => {
    const { annotations } = one(render({ variant: 'backup' }), 'PersistentVolumeClaim').metadata;
    expect(annotations?.['argocd.argoproj.io/sync-options']?.split(',')).toEqual(['Prune=false', 'Delete=false']);
  });
});

describeWithHelm('as a subchart', () => {
  it('the chart follows its condition', () => {
    const folder = umbrella({ locks: { enabled: true }, flags: { enabled: false } });
    expect(all(render({ folder }), 'StatefulSet').map(({ metadata }) => metadata.name)).toEqual(['raftdb-locks']);
  });
});

describeWithHelm('the user and groups of all pods', () => {
  const openShift = ['--api-versions', 'security.openshift.io/v1'];
  const fixed = ['fsGroup 65532', 'runAsGroup 65532', 'runAsUser 65532'];

  function idsOf(values: Values): string[] {
    const text = JSON.stringify(render({ variant: 'backup', ...values }));
    const found = [...text.matchAll(/"(runAsUser|runAsGroup|fsGroup)":(\d+)/g)];
    return [...new Set(found.map(([, field, id]) => `${field} ${id}`))].sort();
  }

  const subchartWith = (podSecurityContext: object, subchart = chart): Values => ({
    folder: umbrella({ raftdb: { podSecurityContext } }, subchart),
    flags: openShift,
  });

  it('are fixed, also on OpenShift, unless values remove them', () => {
    expect(idsOf({})).toEqual(fixed);
    expect(idsOf({ flags: openShift })).toEqual(fixed);
    expect(idsOf({ flags: openShift, set: { 'podSecurityContext.runAsUser': 'null' } })).toEqual(fixed.slice(0, 2));
    expect(idsOf({ flags: openShift, set: { 'podSecurityContext.assignedByPlatform': true } })).toEqual([]);
  });

  it('are left to OpenShift in a subchart, unless values choose them', () => {
    expect(idsOf({ ...subchartWith({}), flags: [] })).toEqual(fixed);
    expect(idsOf(subchartWith({ runAsUser: null, runAsGroup: null, fsGroup: null }))).toEqual([]);
    expect(idsOf(subchartWith({ fsGroup: 1000 }))).toEqual(['fsGroup 1000']);
    expect(idsOf(subchartWith({ runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532 }))).toEqual(fixed);
    expect(idsOf(subchartWith({ assignedByPlatform: false }))).toEqual(fixed);
  });

  it('stay on OpenShift if the deployed pods have them', () => {
    expect(idsOf(subchartWith({}, connected('_security.tpl', one(render(), 'StatefulSet'))))).toEqual(fixed);
  });

  it('can be dropped by an umbrella chart, whose nulls some versions of Helm ignore', () => {
    const folder = umbrella({ raftdb: { podSecurityContext: { assignedByPlatform: true } } });
    expect(idsOf({ folder })).toEqual([]);
  });
});

describeWithHelm('a name beyond 40 characters', () => {
  const kept = 'a'.repeat(40);
  const release = `${kept}-locks`;
  const nameOf = (values: Values): string => one(render(values), 'StatefulSet').metadata.name;

  it('is refused where nothing would notice a collision, with the value that keeps its objects', () => {
    expect(() => render({ release })).toThrow(`set fullnameOverride to "${kept}"`);
    const upgraded = render({ release, flags: ['--is-upgrade'] });
    expect(one(upgraded, 'StatefulSet').metadata.name).toBe(kept);
    expect(render({ release, set: { fullnameOverride: kept } })).toEqual(upgraded);
  });

  it('is accepted if only the name of the chart is cut off', () => {
    expect(nameOf({ release: kept })).toBe(kept);
    expect(nameOf({ release: kept.slice(4) })).toBe(`${kept.slice(4)}-raf`);
  });

  it('is accepted from Helm and Argo CD, which know the cluster and notice objects of other releases', () => {
    expect(nameOf({ release, flags: ['--api-versions', 'apps/v1/StatefulSet'] })).toBe(kept);
  });

  it('is accepted with a warning if it comes from a value or an alias', () => {
    const set = { fullnameOverride: release };
    expect(nameOf({ set })).toBe(kept);
    expect(nameOf({ release: kept.slice(4), folder: umbrella({ 'kv-a': {} }) })).toBe(`${kept.slice(4)}-kv`);
    expect(renderNotes({ set })).toContain(`is cut to ${kept}`);
    expect(renderNotes({ release: kept })).not.toContain('is cut to');
  });
});

describeWithHelm('a memory limit that is resized in place', () => {
  const policyOn = (version: string): unknown =>
    one(render({ flags: ['--kube-version', version] }), 'StatefulSet').spec.template.spec.containers[0].resizePolicy;

  it('restarts the node, on versions that keep that field', () => {
    expect(policyOn('1.33.0-eks-1')).toEqual([{ resourceName: 'memory', restartPolicy: 'RestartContainer' }]);
    expect(policyOn('1.32.5')).toBeUndefined();
  });
});
