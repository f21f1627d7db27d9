import { expect, it } from '@jest/globals';
import { acceptedOf } from '../../support/config/loaded.js';
import { describeWithHelm, refusal, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';
import type { Container, PodSpec } from '../../support/helm/manifests.js';

const podOf = (values?: Values): PodSpec => one(render(values), 'StatefulSet').spec.template.spec;
const nodeOf = (values?: Values): Container => podOf(values).containers[0];
const shared = { variant: 'shared' };

describeWithHelm('the optional features of the nodes', () => {
  it('add nothing by default, or for an unquoted `off`', () => {
    expect(JSON.stringify(podOf())).not.toMatch(/OTEL_|--(?:ui|config|client|trusted|log-requests|log-slow)/);
    expect(podOf({ set: { 'requestLog.mode': false } })).toEqual(podOf());
  });

  it('become flags that a node accepts', () => {
    const added = nodeOf(shared).args.filter((arg) => !nodeOf().args.includes(arg));
    expect(acceptedOf([...added, 'data']).settings).toMatchObject({
      logRequests: 'slow',
      logSlowMs: 100,
      clientRequestsPerSecond: 1_000_000,
      clientWatchesMax: 100,
      clientLockWaitsMax: 50,
      clientOverrides: ['a%2C"b":watches=5', 'batch:lock-waits=0', 'batch:requests=100'],
      trustedProxies: ['10.0.0.0/8', 'fd00::/8'],
      ui: false,
    });
  });

  it('yield to `settings` and `extraEnv`, without duplicates', () => {
    const sampler = { name: 'OTEL_TRACES_SAMPLER', value: 'always_on' };
    const set = {
      'settings.log-requests': 'all',
      'extraEnv[0].name': sampler.name,
      'extraEnv[0].value': sampler.value,
    };
    const { args, env } = nodeOf({ ...shared, set });
    expect(args.filter((arg) => arg.startsWith('--log-requests'))).toEqual(['--log-requests=all']);
    expect(env.filter(({ name }) => name === sampler.name)).toEqual([sampler]);
  });

  it.each(['0', '0.25'])('sample %s of the traces', (value) => {
    expect(nodeOf({ ...shared, set: { 'tracing.sampleRatio': value } }).env).toEqual(
      expect.arrayContaining([
        { name: 'OTEL_EXPORTER_OTLP_ENDPOINT', value: 'http://collector.observability:4318' },
        { name: 'OTEL_TRACES_SAMPLER_ARG', value },
        { name: 'OTEL_EXPORTER_OTLP_HEADERS', valueFrom: { secretKeyRef: { name: 'collector', key: 'headers' } } },
      ]),
    );
  });

  it('mount the configuration file where --config names it', () => {
    expect(nodeOf(shared).args).toContain('--config=/etc/raftdb-config/raftdb.env');
    expect(nodeOf(shared).volumeMounts).toContainEqual({
      name: 'config-file',
      mountPath: '/etc/raftdb-config',
      readOnly: true,
    });
    expect(podOf(shared).volumes).toContainEqual({
      name: 'config-file',
      secret: { secretName: 'settings', defaultMode: 0o440, items: [{ key: 'raftdb.env', path: 'raftdb.env' }] },
    });
  });

  it('print the address of the console if there is one', () => {
    expect(renderNotes({ set: { secure: false } })).toContain(' http://localhost:8091/ui');
    expect(renderNotes({ variant: 'tls' })).toContain(' https://localhost:8091/ui');
    expect(renderNotes(shared)).not.toContain('/ui');
  });

  it('refuse an override for a range of addresses, which would stop the nodes', () => {
    expect(refusal({ 'clientLimits.overrides.10\\.0\\.0\\.0/8.watches': '5' })).toContain('10.0.0.0/8 is a range');
  });

  it.each([
    ['tracing', 'sampleRatio', '1.5'],
    ['tracing', 'endpoint', 'collector:4317'],
    ['clientLimits.overrides.batch', 'request', '5'],
  ])('refuse %s.%s=%s', (group, name, value) => {
    expect(refusal({ [`${group}.${name}`]: value })).toContain(name);
  });
});
