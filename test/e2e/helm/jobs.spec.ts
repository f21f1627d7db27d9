import { expect, it } from '@jest/globals';
import type { Plan } from '../../../packages/cli/src/rollout/plan.js';
import { describeWithHelm, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { all, one, selects } from '../../support/helm/manifests.js';

function planOf(values: Values): Plan {
  const [{ args }] = one(render(values), 'Job', 'raftdb-guard').spec.template.spec.containers;
  return JSON.parse(args.at(-1)?.replace('--plan=', '') ?? '') as Plan;
}

describeWithHelm('the guard', () => {
  it('gets the description of the release that the next guard will find', () => {
    const { data } = one(render(), 'ConfigMap', 'raftdb-members');
    expect(planOf({}).target).toEqual(JSON.parse(data['release.json'] ?? ''));
  });

  it('can tell which values restart the pods', () => {
    const { podTemplate } = planOf({}).target;
    const set = { replicaCount: 5, 'backup.enabled': true, recovery: 'raftdb-0:2:9:ab' };
    expect(planOf({ set }).target.podTemplate).toBe(podTemplate);
    expect(planOf({ set: { 'podLabels.a': 'b' } }).target.podTemplate).not.toBe(podTemplate);
  });

  it('starts before the objects of the release exist, and never falls back from required TLS', () => {
    const values = { variant: 'certificate', set: { 'tokens.existingSecret': 'own' } };
    const { spec } = one(render(values), 'Job', 'raftdb-guard').spec.template;
    expect(spec.serviceAccountName).toBeUndefined();
    expect(spec.volumes).toMatchObject([{ configMap: { optional: true } }, { secret: { optional: true } }]);
    expect(spec.containers[0].env.at(-1)).toMatchObject({ valueFrom: { secretKeyRef: { optional: true } } });
    expect(planOf(values).allowHttp).toBe(false);
  });

  it('passes a restrictive network policy', () => {
    const objects = render({ variant: 'restricted' });
    const admitted = one(objects, 'NetworkPolicy').spec.ingress[1]?.from?.[0]?.podSelector?.matchLabels;
    expect(selects(admitted ?? { none: '' }, one(objects, 'Job').spec.template.metadata.labels)).toBe(true);
  });

  it.each<Record<string, boolean>>([{ 'guard.enabled': false }, { 'settings.root-token-reset': true }])(
    'is off with %j, with a warning',
    (off) => {
      const set = { ...off, 'tokens.existingSecret': 'own' };
      expect(all(render({ set }), 'Job').map(({ metadata }) => metadata.name)).not.toContain('raftdb-guard');
      expect(renderNotes({ set })).toContain('the guard is off');
    },
  );
});

describeWithHelm('the jobs', () => {
  it('accept a tag of null', () => {
    expect(render({ set: { 'image.tag': 'null' } })).toEqual(render());
  });

  it('back up to S3 without a volume, under an alert', () => {
    const objects = render({ variant: 's3' });
    const { spec } = one(objects, 'CronJob').spec.jobTemplate.spec.template;
    expect(all(objects, 'PersistentVolumeClaim')).toEqual([]);
    expect(spec).toMatchObject({
      serviceAccountName: 'backups',
      volumes: [{ name: 'tls' }, { secret: { secretName: 's3-ca' } }, { name: 'tmp', emptyDir: {} }],
    });
    expect(spec.containers[0].volumeMounts).toContainEqual({ name: 'tmp', mountPath: '/tmp' });
    expect(Object.fromEntries(spec.containers[0].env.map(({ name, value }) => [name, value]))).toMatchObject({
      BACKUPS: 's3://backups/raftdb',
      AWS_REGION: 'eu-central-1',
      AWS_EC2_METADATA_DISABLED: 'true',
    });
    expect(one(objects, 'PrometheusRule').spec.groups[0]?.rules.at(-1)?.expr).toMatch(
      /{namespace="data", cronjob="raftdb-backup"}.* > 7 \* 3600$/,
    );
  });
});
