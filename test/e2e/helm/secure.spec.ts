import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { ensureChartSecrets } from '../../../src/raftd/subcommands/chart-secrets.js';
import type { SecretsPlan } from '../../../src/raftd/subcommands/chart-secrets.js';
import { validFor } from '../../../src/raftd/subcommands/make-certificates.js';
import { faultOfIssuers, issuersOf } from '../../../src/platform/config/values/jwt-issuers.js';
import { makeAuthority } from '../../../src/platform/tls/issue-certificates.js';
import { describeWithHelm, refusal, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';

const secure = { variant: 'secure' };

function flagOf(name: string, flag: string, values: Values = secure): string | undefined {
  const { args } = one(render(values), name === 'raftdb' ? 'StatefulSet' : 'Job', name).spec.template.spec
    .containers[0];
  return args.find((arg) => arg.startsWith(flag))?.slice(flag.length + 1);
}

describeWithHelm('with secure', () => {
  it('renders no secret, and the same for an installation and an upgrade', () => {
    expect(render(secure).map(({ kind }) => kind)).not.toContain('Secret');
    expect(render({ ...secure, flags: ['--is-upgrade'] })).toEqual(render(secure));
  });

  it('requires TLS and tokens, and accepts the audience that the notes print', () => {
    const flags = ['--tls-mode', '--peer-tls-mode', '--root-token-file'].map((flag) => flagOf('raftdb', flag));
    expect(flags).toEqual(['require', 'require', '/etc/raftdb-tokens/root-token']);
    const issuers = flagOf('raftdb', '--jwt-issuers') ?? '';
    expect([faultOfIssuers(issuers), ...issuersOf(issuers)]).toMatchObject([
      null,
      { audience: 'raftdb.data' },
      { name: 'sso' },
    ]);
    expect(renderNotes(secure)).toContain('audience: "raftdb.data"');
    expect(flagOf('raftdb-access', '--require')).toBe('');
    expect(flagOf('raftdb-access', '--require', { ...secure, set: { 'tls.mode': 'accept' } })).toBeUndefined();
  });

  it('adds up the entries of one service account, and restarts no node for them', () => {
    const access = [
      { serviceAccount: 'shop', read: ['$(A)', 'shop*'] },
      { serviceAccount: 'shop', namespace: 'data', write: ['*'] },
    ];
    const values = { ...secure, file: { access } };
    expect(JSON.parse(flagOf('raftdb-access', '--tokens', values) ?? '')).toEqual([
      {
        name: 'data/shop',
        binding: { issuer: 'kubernetes', subject: 'system:serviceaccount:data:shop' },
        rules: [
          { access: 'read', prefix: '$$(A)' },
          { access: 'read', prefix: 'shop' },
          { access: 'write', prefix: '' },
        ],
      },
    ]);
    expect(one(render(values), 'StatefulSet')).toEqual(one(render(secure), 'StatefulSet'));
  });

  it('changes an object that is no hook when an entry is removed, because Argo CD compares only those', () => {
    const [before, after] = [secure, { ...secure, file: { access: [] } }].map((values) =>
      one(render(values), 'ConfigMap', 'raftdb-members'),
    );
    expect(after?.metadata).not.toEqual(before?.metadata);
    expect(after?.data).toEqual(before?.data);
  });

  it('passes the limits of prefixes to the job and to Argo CD, and restarts no node for them', () => {
    const prefixLimits = [
      { prefix: '$(A)/', maxBytes: '1.5Gi' },
      { prefix: 'shop*', maxBytes: 10_000_000, maxKeys: 2_000_000 },
    ];
    const values = { ...secure, file: { prefixLimits } };
    expect(JSON.parse(flagOf('raftdb-access', '--limits', values) ?? '')).toEqual([
      { prefix: '$$(A)/', maxBytes: '1.5Gi' },
      { prefix: 'shop', maxBytes: 10_000_000, maxKeys: 2_000_000 },
    ]);
    // The raftctl of 0.8.0 would refuse the flag.
    expect(flagOf('raftdb-access', '--limits')).toBeUndefined();
    const [before, after] = [render(secure), render(values)];
    expect(one(after, 'ConfigMap', 'raftdb-members')).not.toEqual(one(before, 'ConfigMap', 'raftdb-members'));
    expect(one(after, 'StatefulSet')).toEqual(one(before, 'StatefulSet'));
  });

  it.each([
    [{}, 'raftdb-tls', 'raftdb-tls'],
    [{ 'tls.secretName': 'nodes' }, 'nodes', 'nodes'],
    [{ 'ingress.tls[0].secretName': 'raftdb-tls' }, 'raftdb-node-tls', 'raftdb-tls'],
  ])('with %j, the certificate of the nodes is in %s, and that of cert-manager in %s', (set, secretName, managed) => {
    const values = { ...secure, set };
    expect(JSON.parse(flagOf('raftdb-secrets', '--plan', values) ?? '')).toMatchObject({ tls: { secret: secretName } });
    expect(JSON.stringify(one(render(values), 'StatefulSet'))).toContain(`"secretName":"${secretName}"`);
    expect(one(render({ variant: 'certificate', set }), 'Certificate').spec).toMatchObject({ secretName: managed });
  });

  it('asks for no permission if both secrets are given', () => {
    const set = { secure: true, 'tls.existingSecret': 'a', 'tokens.existingSecret': 'b' };
    expect(render({ set }).map(({ kind }) => kind)).not.toContain('Role');
  });

  it.each([
    [{ secure: false, 'access[0].serviceAccount': 'a' }, 'need secure=true'],
    [{ 'access[0].serviceAccount': 'a' }, 'allows nothing'],
    [{ 'access[0].serviceAccount': 'a', 'access[0].write': '{}' }, 'empty prefix'],
    [{ 'access[0].serviceAccount': 'a', 'access[0].write[0]': 'tenants/1' }, 'or "tenants/1*" to keep'],
    [{ 'access[0].serviceAccount': 'a', 'access[0].read[0]': 'магазин' }, 'also covers'],
    [{ 'access[0].serviceAccount': 'a', 'access[0].read[0]': 'cafe\u0301' }, 'also covers'],
    [{ 'access[0].serviceAccount': 'a', 'access[0].read[0]': 'tenants/*/config/' }, 'not a wildcard'],
    [{ secure: false, 'prefixLimits[0].prefix': 'a/', 'prefixLimits[0].maxKeys': 1 }, 'needs secure=true'],
    [{ 'prefixLimits[0].prefix': 'a/' }, 'limits nothing'],
    [{ 'prefixLimits[0].prefix': 'tenants/1', 'prefixLimits[0].maxKeys': 1 }, 'also covers'],
    [{ 'prefixLimits[0].prefix': '*', 'prefixLimits[0].maxKeys': 1 }, 'not empty'],
    [{ 'prefixLimits[0].prefix': 'a/', 'prefixLimits[0].maxBytes': '10 apples' }, 'maxBytes'],
    [
      { 'prefixLimits[0].prefix': 'a/', 'prefixLimits[0].maxKeys': 1, 'prefixLimits[1].prefix': 'a/*' },
      'no other entry',
    ],
    [{ 'issuers.sso.url': 'sso.example.com', 'issuers.sso.clientId': 'a' }, 'https://'],
    [{ 'access[0].admin': true }, 'either a serviceAccount'],
    [{ 'access[0].issuer': 'sso', 'access[0].group': 'a' }, 'not in issuers'],
    [{ 'tls.secretName': 'a', 'ingress.tls[0].secretName': 'a' }, 'has another purpose'],
    [{ 'tls.secretName': 'raftdb-ca' }, 'has another purpose'],
    [{ secure: false, 'tls.secretName': 'a' }, 'use tls.existingSecret'],
  ])('refuses %j', (set, reason) => {
    expect(refusal({ secure: true, ...set })).toContain(reason);
  });
});

describeWithHelm('the hook for secrets', () => {
  interface Stored {
    readonly metadata: { readonly name: string; readonly labels?: object };
    readonly data: Record<string, string>;
  }
  const objects = new Map<string, Stored>();
  const api = createServer((request, response) => {
    const { method, url = '' } = request;
    if (method === 'GET') {
      response.writeHead(objects.has(url) ? 200 : 404).end(JSON.stringify(objects.get(url)));
      return;
    }
    void (json(request) as Promise<Stored>).then((body) => {
      objects.set(method === 'POST' ? `${url}/${body.metadata.name}` : url, body);
      response.end('{}');
    });
  });
  /** The only mark that the hook of 0.4.0 left on its objects. */
  const ownLabels = { 'app.kubernetes.io/name': 'raftdb' };
  let serviceAccountDir: string;

  async function written(): Promise<string[]> {
    const plan = JSON.parse(flagOf('raftdb-secrets', '--plan') ?? '') as SecretsPlan;
    const [url, lines] = [`http://127.0.0.1:${(api.address() as AddressInfo).port}`, [] as string[]];
    await ensureChartSecrets({ ...plan, url, serviceAccountDir }, (line) => lines.push(line));
    return lines.flatMap((line) => /.*(?= was written)/.exec(line) ?? []);
  }

  /** Replaces the labels of an object, and the given fields. */
  function store(path: string, labels: object, fields: Record<string, string> = {}): void {
    const data = { ...objects.get(path)?.data };
    for (const [name, text] of Object.entries(fields)) {
      data[name] = path.startsWith('/secrets') ? btoa(text) : text;
    }
    objects.set(path, { metadata: { name: basename(path), labels }, data });
  }

  async function expectRefusal(reason: string): Promise<void> {
    const before = JSON.stringify([...objects]);
    await expect(written()).rejects.toThrow(reason);
    expect(JSON.stringify([...objects])).toBe(before);
  }

  async function foreignPair(): Promise<Record<string, string>> {
    const { cert, key } = await makeAuthority('foreign', validFor(90));
    return { 'tls.crt': cert, 'tls.key': key };
  }

  beforeAll(async () => {
    serviceAccountDir = mkdtempSync(join(tmpdir(), 'raftdb-hook-'));
    writeFileSync(join(serviceAccountDir, 'token'), 'token');
    writeFileSync(join(serviceAccountDir, 'ca.crt'), '');
    await once(api.listen(0, '127.0.0.1'), 'listening');
  });

  afterEach(() => {
    jest.restoreAllMocks();
    objects.clear();
  });

  afterAll(() => {
    api.close();
    rmSync(serviceAccountDir, { recursive: true });
  });

  it('generates everything once, renews only the certificate, and never changes the CA of running nodes', async () => {
    expect(await written()).toEqual([
      'secrets/raftdb-root-token',
      'secrets/raftdb-ca',
      'secrets/raftdb-tls',
      'configmaps/raftdb-ca',
    ]);
    expect(await written()).toEqual([]);
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 31 * 24 * 3_600_000);
    expect(await written()).toEqual(['secrets/raftdb-tls']);
    const leaf = new X509Certificate(Buffer.from(objects.get('/secrets/raftdb-tls')?.data['tls.crt'] ?? '', 'base64'));
    expect(leaf.verify(new X509Certificate(objects.get('/configmaps/raftdb-ca')?.data['ca.crt'] ?? '').publicKey)).toBe(
      true,
    );
    expect(leaf.checkHost('raftdb-0.raftdb-peers.data.svc.cluster.local')).toBeDefined();
    objects.delete('/secrets/raftdb-ca');
    await expectRefusal('another CA');
  });

  it.each(['secrets/raftdb-root-token', 'secrets/raftdb-ca', 'secrets/raftdb-tls', 'configmaps/raftdb-ca'])(
    'writes nothing if %s belongs to someone else',
    async (path) => {
      for (const labels of [{}, { ...ownLabels, 'app.kubernetes.io/managed-by': 'Helm' }]) {
        objects.clear();
        for (const fields of [{}, await foreignPair()]) {
          store(`/${path}`, labels, fields);
          await expectRefusal(`${path} exists`);
        }
      }
    },
  );

  it('keeps a certificate that it did not issue, even in its own secret', async () => {
    await written();
    store('/secrets/raftdb-tls', ownLabels, await foreignPair());
    await expectRefusal('another CA');
  });

  it('uses a root token that was restored by hand', async () => {
    store('/secrets/raftdb-root-token', {}, { 'root-token': 'restored' });
    expect(await written()).not.toContain('secrets/raftdb-root-token');
  });

  it.each([
    ['created', ownLabels, ownLabels],
    ['wrote into an existing secret', ownLabels, {}],
    ['signed with an existing CA', {}, ownLabels],
  ])('renews a certificate that 0.4.0 %s', async (_how, ofAuthority, ofCertificate) => {
    await written();
    store('/secrets/raftdb-ca', ofAuthority);
    store('/secrets/raftdb-tls', ofCertificate);
    delete objects.get('/secrets/raftdb-tls')?.data['tls.crt'];
    expect(await written()).toEqual(['secrets/raftdb-tls']);
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 31 * 24 * 3_600_000);
    expect(await written()).toEqual(['secrets/raftdb-tls']);
  });
});
