import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { chart, describeWithHelm, refusal, render, variants } from '../../support/helm/helm.js';
import { one, pathsOf } from '../../support/helm/manifests.js';

let folder: string;

/** A copy of the chart with one of its files changed. */
function chartWith(name: string, file: string, change: (text: string) => string): string {
  const copy = join(folder, name);
  cpSync(chart, copy, { recursive: true });
  const text = readFileSync(join(copy, file), 'utf8');
  const changed = change(text);
  expect(changed).not.toBe(text);
  writeFileSync(join(copy, file), changed);
  return copy;
}

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-chart-upgrade-'));
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

describeWithHelm('a release of chart 0.8.0 that is upgraded', () => {
  it('keeps what Kubernetes cannot change, and with it its nodes and their data', () => {
    const { metadata, spec } = one(render(), 'StatefulSet');
    const labels = {
      'app.kubernetes.io/name': 'raftdb',
      'app.kubernetes.io/instance': 'raftdb',
      'app.kubernetes.io/component': 'node',
    };
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
    expect(metadata.name).toBe('raftdb');
    expect(spec).toMatchObject({
      serviceName: 'raftdb-peers',
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      volumeClaimTemplates: [{ metadata: { name: 'data', labels }, spec: claim }],
    });
    expect(spec.template.spec.containers[0].args.at(-1)).toBe('/var/lib/raftdb/data');
  });

  it('renders the same with --reuse-values, which knows no newer value and keeps three former defaults', () => {
    const golden = readFileSync(new URL('golden/0.8.0-values.yaml', import.meta.url), 'utf8');
    const reusing = chartWith('reused', 'values.yaml', () => golden);
    const former = chartWith('former', 'values.yaml', (text) =>
      text
        .replace('podAntiAffinity: spread', 'podAntiAffinity: soft')
        .replace("memory: ''", 'memory: 512Mi')
        .replace('secure: auto', 'secure: false'),
    );
    for (const variant of variants) {
      expect(render({ variant, folder: reusing })).toEqual(render({ variant, folder: former }));
    }
  });

  // Helm stores reused defaults with the release, so they pass from one such upgrade to the next.
  it('is refused if --reuse-values has kept the defaults of an older chart', () => {
    const reusing = chartWith('older', 'values.yaml', (text) => text.replace(/^encryption:\n( .*\n)+/m, ''));
    expect(refusal({}, reusing)).toContain("missing property 'encryption'");
  });

  it.each(['guard.enabled', 'tls.mode', 'tokens.rootKey', 'ui.enabled'])('is refused if %s is null', (path) => {
    expect(refusal({ [path]: 'null' })).toContain(`missing property '${path.replace(/.*\./, '')}'`);
  });
});

describeWithHelm('the path / of an Ingress', () => {
  const set = { secure: false, 'ingress.enabled': true, 'ingress.hosts[0].host': 'a.example.com' };

  it.each(['ingress.paths[0]', 'ingress.hosts[0].paths[0]'])('is open only while %s names it', (path) => {
    expect(pathsOf(render({ set: { ...set, [path]: '/' } }))).toEqual(['a.example.com /']);
    expect(pathsOf(render({ set }))).toEqual(['a.example.com /key']);
  });
});

/** `helm template` looks nothing up, so the result of `lookup` is put in its place. */
describeWithHelm('beside a deployed release', () => {
  const beside = (kind: string, found: object): string =>
    chartWith(kind, 'templates/_checks.tpl', (text) =>
      text.replace(
        new RegExp(`\\(lookup "\\S+" "${kind}" .*\\)`),
        `(fromJson ${JSON.stringify(JSON.stringify(found))})`,
      ),
    );

  it('stopping half of the members needs the guard', () => {
    const six = beside('ConfigMap', { data: { members: '6' } });
    expect(refusal({ replicaCount: 3, 'guard.enabled': false }, six)).toContain('would have no quorum');
    expect(() => render({ folder: six, set: { replicaCount: 5, 'guard.enabled': false } })).not.toThrow();
    expect(() => render({ folder: six, set: { replicaCount: 1 } })).not.toThrow();
  });

  it('immutable storage values are refused, but not another spelling of them', () => {
    const deployed = beside('StatefulSet', one(render(), 'StatefulSet'));
    const changes = {
      size: '9Gi',
      storageClassName: '-',
      'accessModes[0]': 'ReadWriteOncePod',
      'annotations.a': 'b',
      kind: 'postgres',
    };
    for (const [name, value] of Object.entries(changes)) {
      const set = { [`storage.${name}`]: value, 'postgres.existingSecret': 'server' };
      expect(refusal(set, deployed)).toContain('storage cannot change');
    }
    expect(() => render({ folder: deployed, set: { 'storage.size': '8192Mi' } })).not.toThrow();
  });
});

describeWithHelm('beside the objects of others', () => {
  let copies = 0;
  /** @param found - The results of `lookup`, by `KIND/NAME`. */
  const beside = (found: object): string =>
    chartWith(`others-${(copies += 1)}`, 'templates/_ownership.tpl', (text) =>
      text.replace(
        /\(lookup \S+ (\S+) \S+ (\S+)\)/g,
        `(dig (print $1 "/" $2) dict (fromJson ${JSON.stringify(JSON.stringify(found))}))`,
      ),
    );

  it('a hook replaces only an earlier hook', () => {
    const set = { secure: true };
    const hooks = render({ set }).filter(({ metadata }) => metadata.annotations?.['helm.sh/hook']?.includes('install'));
    expect(hooks).toHaveLength(6);
    const found = Object.fromEntries(hooks.map(({ kind, metadata }) => [`${kind}/${metadata.name}`, { metadata }]));
    expect(() => render({ set, folder: beside(found) })).not.toThrow();
    for (const path of Object.keys(found)) {
      expect(refusal(set, beside({ [path]: { metadata: {} } }))).toContain(`${path.replace('/', ' ')} exists`);
    }
  });

  it('cert-manager gets only a secret that it wrote for the nodes, or that they use', () => {
    const set = { 'tls.certificate.enabled': true, 'tls.certificate.issuerName': 'ca' };
    const secretOf = (certificate: string): object => ({
      'Secret/raftdb-tls': { metadata: { annotations: { 'cert-manager.io/certificate-name': certificate } } },
    });
    const nodes = { 'StatefulSet/raftdb': one(render({ variant: 'tls' }), 'StatefulSet') };
    expect(refusal(set, beside(secretOf('website')))).toContain('would overwrite it');
    expect(() => render({ set, folder: beside(secretOf('raftdb')) })).not.toThrow();
    expect(() => render({ set, folder: beside({ ...secretOf('website'), ...nodes }) })).not.toThrow();
  });
});
