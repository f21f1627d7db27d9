import { expect, it } from '@jest/globals';
import { describeWithHelm, render } from '../../support/helm/helm.js';

/** Values that name something. Each variant adds those that the others exclude. */
const common = [
  ...['nameOverride', 'fullnameOverride', 'clusterDomain', 'priorityClassName', 'schedulerName', 'serviceAccount.name'],
  ...['image.repository', 'image.tag', 'jobs.image', 'ingress.className', 'ingress.hosts[0].host'],
  ...['httpRoute.hostnames[0]', 'httpRoute.parentRefs[0].name', 'httpRoute.caConfigMap'],
  ...['tokens.existingSecret', 'tokens.rootKey', 'configFile.existingSecret', 'configFile.key'],
  ...['tracing.headersSecret', 'tracing.headersKey', 'backup.timeZone', 'backup.serviceAccountName'],
  ...['metrics.serviceMonitor.tokenSecret', 'metrics.serviceMonitor.tokenKey'],
];
const features = {
  ...{
    'ingress.enabled': true,
    'httpRoute.enabled': true,
    'backup.enabled': true,
    'tracing.endpoint': 'http://collector',
  },
  ...{ 'metrics.serviceMonitor.enabled': true, 'metrics.rules.enabled': true, 'metrics.dashboard.enabled': true },
};
const variants = {
  volumes: {
    set: {},
    names: ['tls.existingSecret', 'storage.storageClassName', 'backup.storageClassName'],
  },
  services: {
    set: {
      ...{ 'storage.kind': 'postgres', 'tls.certificate.enabled': true },
      ...{ 'backup.s3.url': 's3://backups', 'serviceAccount.create': false },
    },
    names: [
      ...['postgres.existingSecret', 'postgres.urlKey', 'postgres.passwordKey', 'tls.certificate.issuerName'],
      ...['backup.tokenSecret', 'backup.tokenKey', 'backup.s3.existingSecret', 'backup.s3.caSecret'],
    ],
  },
};

describeWithHelm('a string that YAML would read as another type', () => {
  /** All objects as JSON without hashes, with `word` as the release, the namespace and every name. */
  function renderWith(word: string, { set, names }: (typeof variants)[keyof typeof variants]): string {
    const flags = [
      '--namespace',
      word,
      ...[...common, ...names].flatMap((path) => ['--set-string', `${path}=${word}`]),
    ];
    const objects = render({ release: word, set: { ...features, ...set }, flags });
    return JSON.stringify(objects, null, 1).replace(/[0-9a-f]{64}|(?<=-bind-)[0-9a-f]{8}/g, '');
  }

  it.each(Object.entries(variants))('stays a string as any name (%s)', (_name, variant) => {
    const plain = renderWith('placeholder', variant);
    for (const word of ['2024', 'true', 'null']) {
      expect(renderWith(word, variant)).toBe(plain.replaceAll('placeholder', word));
    }
  });

  it('stays a string as a size or a path', () => {
    const flags = ['--set-string', 'storage.size=1073741824,backup.size=2000000000,ingress.paths[0]=/key/a #b'];
    const text = JSON.stringify(
      render({ set: { ...features, 'httpRoute.enabled': false, 'ingress.hosts[0].host': 'kv' }, flags }),
    );
    for (const part of ['"storage":"1073741824"', 'size=1Gi', '"storage":"2000000000"', '"path":"/key/a #b"']) {
      expect(text).toContain(part);
    }
  });
});
