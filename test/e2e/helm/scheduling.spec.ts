import { expect, it } from '@jest/globals';
import { describeWithHelm, render } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';
import type { PodSpec } from '../../support/helm/manifests.js';

const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
const nodes = {
  matchLabels: {
    'app.kubernetes.io/name': 'raftdb',
    'app.kubernetes.io/instance': 'raftdb',
    'app.kubernetes.io/component': 'node',
  },
};

const podOf = (file: object): PodSpec => one(render({ file }), 'StatefulSet').spec.template.spec;

describeWithHelm('the affinity of the nodes', () => {
  const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: nodes };
  const own = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'postgres' } } };
  const weighted = (weight: number, podAffinityTerm: object): object => ({ weight, podAffinityTerm });

  it.each([
    [{}, undefined],
    [{ podAntiAffinity: 'soft' }, { podAntiAffinity: { [preferred]: [weighted(100, apart)] } }],
    [{ podAntiAffinity: 'hard' }, { podAntiAffinity: { [required]: [apart] } }],
    [{ podAntiAffinity: 'none' }, undefined],
  ])('keeps them apart as %j asks', (file, affinity) => {
    expect(podOf(file).affinity).toEqual(affinity);
  });

  it.each([
    ['hard', [apart, own], [weighted(1, own)]],
    ['soft', [own], [weighted(100, apart), weighted(1, own)]],
    ['none', [own], [weighted(1, own)]],
  ])('has the terms of the values beside that of %s', (podAntiAffinity, hard, soft) => {
    const nodeAffinity = {
      [required]: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'nvme', operator: 'Exists' }] }] },
    };
    const affinity = { nodeAffinity, podAntiAffinity: { [required]: [own], [preferred]: [weighted(1, own)] } };
    expect(podOf({ podAntiAffinity, affinity }).affinity).toEqual({
      nodeAffinity,
      podAntiAffinity: { [required]: hard, [preferred]: soft },
    });
  });
});

describeWithHelm('a spread constraint in the values', () => {
  const zones = { maxSkew: 1, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'ScheduleAnyway' };
  const constraintsWith = (own: object): unknown =>
    podOf({ podAntiAffinity: 'none', topologySpreadConstraints: [own] }).topologySpreadConstraints;

  it.each(['ScheduleAnyway', 'DoNotSchedule'])("replaces the chart's if it is for zones (%s)", (whenUnsatisfiable) => {
    const own = { ...zones, maxSkew: 2, whenUnsatisfiable };
    expect(constraintsWith(own)).toEqual([{ ...own, labelSelector: nodes }]);
  });

  it("follows the chart's otherwise, and keeps its own selector", () => {
    const racks = { ...zones, topologyKey: 'example.com/rack', labelSelector: { matchLabels: { tier: 'data' } } };
    expect(constraintsWith(racks)).toEqual([{ ...zones, labelSelector: nodes }, racks]);
  });
});

describeWithHelm('by default', () => {
  const machines = { topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'DoNotSchedule', labelSelector: nodes };

  it('two nodes share a machine only if no other that they tolerate has none', () => {
    expect(podOf({}).topologySpreadConstraints).toContainEqual({ ...machines, maxSkew: 1, nodeTaintsPolicy: 'Honor' });
  });

  it("a constraint for machines in the values replaces the chart's", () => {
    const own = { ...machines, maxSkew: 2 };
    expect(podOf({ spreadOverZones: false, topologySpreadConstraints: [own] }).topologySpreadConstraints).toEqual([
      own,
    ]);
  });

  it('a node requests its memory limit, as Kubernetes does without a request', () => {
    expect(podOf({ resources: { limits: { memory: '2Gi' } } }).containers[0]).toHaveProperty('resources', {
      requests: { cpu: '250m' },
      limits: { memory: '2Gi' },
    });
  });
});
