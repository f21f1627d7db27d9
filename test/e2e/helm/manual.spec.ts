import { readdirSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { at } from '../../../src/shared/lib/assert.js';
import { commandsOf } from '../../support/documented-commands.js';
import { describeWithHelm, render } from '../../support/helm/helm.js';
import { one, pathsOf } from '../../support/helm/manifests.js';
import type { Manifest } from '../../support/helm/manifests.js';
import { manual, valuesIn } from '../../tools/kubernetes/manual.js';
import { apply, merged } from '../../tools/kubernetes/values.js';

const heredoc = at(manual('kubernetes#Install'), 0).split('\n').slice(1, -1).join('\n');
const installed: unknown = parse(heredoc.replace('$REPOSITORY', 'example.com/raftdb').replace('$TAG', '0.9.0'));

/** The installation of the manual, after further edits. */
function renderWith(...edits: readonly object[]): Manifest[] {
  return render({ file: edits.reduce(merged, installed) as object });
}

/** `npm run test:kubernetes` runs these procedures, except for those that need a controller or Prometheus. */
describeWithHelm('the manual for Kubernetes', () => {
  it('changes a release by one command, with flags only for passing states', () => {
    const pages = ['docs/operations', 'docs/guides'].flatMap((folder) =>
      readdirSync(folder).map((page) => `${folder}/${page}`),
    );
    const commands = pages.flatMap(
      (page) =>
        commandsOf(page)
          .join('\n')
          .match(/^helm (install|upgrade) .*/gm) ?? [],
    );
    expect(apply).toBe('helm upgrade --install raftdb ./helm --values raftdb-values.yaml --wait');
    expect(new Set(commands)).toEqual(
      new Set([
        apply,
        apply.replace('--wait', '--no-hooks'),
        `${apply} --set recovery="$TICKET"`,
        `${apply} --set restoring=true`,
      ]),
    );
  });

  it('installs secured nodes that stay apart and are not evicted for their memory', () => {
    const { affinity, containers } = one(renderWith(), 'StatefulSet').spec.template.spec;
    expect(affinity).toHaveProperty('podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution');
    expect(containers[0]).toHaveProperty('resources', { requests: { cpu: '250m' }, limits: { memory: '1Gi' } });
    expect(one(renderWith(), 'Job', 'raftdb-access')).toBeDefined();
  });

  it.each([
    ['kubernetes#Change access', '--jwt-issuers=.*sso.example.com'],
    ['kubernetes#Secure a running release', '--tls-mode=accept'],
    ['kubernetes-platforms#Gateway API', '"HTTPRoute"'],
    ['kubernetes-platforms#Gateway API', '"BackendTLSPolicy"'],
    ['kubernetes-operations#Scale', '"replicas":5'],
    ['kubernetes-operations#Memory', '"memory":"2Gi"'],
    ['kubernetes-operations#Resize volumes', '"storage":"16Gi"'],
    ['postgres#On Kubernetes', '--storage=postgres'],
    ['tls#On Kubernetes', '--tls-mode=accept'],
    ['tokens#On Kubernetes', '"secretName":"raftdb-tokens"'],
    ['../guides/secrets#Encrypt the data', '--encryption-key-file='],
    ['observability#On Kubernetes', '"ServiceMonitor"'],
    ['observability#On Kubernetes', '"PrometheusRule"'],
    ['observability#On Kubernetes', '"raftdb-dashboard"'],
  ] as const)('shows values in %s that give %s', (section, pattern) => {
    expect(JSON.stringify(renderWith())).not.toMatch(new RegExp(pattern));
    expect(JSON.stringify(renderWith(valuesIn(section)))).toMatch(new RegExp(pattern));
  });

  it('schedules backups to S3', () => {
    const recipient = { backup: { recipients: [`age1${'q'.repeat(58)}`] } };
    const job = one(renderWith(valuesIn('backups#Back up on Kubernetes'), recipient), 'CronJob');
    expect(JSON.stringify(job)).toContain('s3://backups/raftdb');
  });

  it('exposes only keys without tokens', () => {
    expect(pathsOf(render({ file: valuesIn('kubernetes-platforms#Ingress'), set: { secure: false } }))).toEqual([
      'kv.example.com /key',
    ]);
  });
});
