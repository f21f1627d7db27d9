import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { Metrics } from '../../../../src/platform/metrics/metrics.js';
import { CertificateMetrics } from '../../../../src/platform/tls/certificate-metrics.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate, Validity } from '../../../../src/platform/tls/issue-certificates.js';
import { NodeTls } from '../../../../src/platform/tls/node-tls.js';
import { acceptedOf } from '../../../support/config/loaded.js';

const folder = mkdtempSync(join(tmpdir(), 'raftdb-expiry-'));
const days = (count: number): Validity => ({
  notBefore: new Date(),
  notAfter: new Date(Date.now() + count * 86_400_000),
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function install({ cert, key }: IssuedCertificate, ca: string): void {
  for (const [name, text] of Object.entries({ 'tls.crt': cert, 'tls.key': key, 'ca.crt': ca })) {
    writeFileSync(join(folder, name), text);
  }
}

it('reports the certificates in use throughout a rotation of the CA', async () => {
  Logger.overrideLogger(false);
  const [old, next] = [await makeAuthority('ca', days(10)), await makeAuthority('ca', days(900))];
  install(await issueCertificate(old, ['localhost'], days(50)), next.cert + old.cert);
  const tls = await NodeTls.open(
    acceptedOf(['--tls-dir', folder, '--tls-client-ca', join(folder, 'ca.crt'), 'data']).settings,
  );
  const metrics = new Metrics();
  new CertificateMetrics(metrics, tls);
  const daysLeft = async (): Promise<unknown> => {
    await Promise.all([tls.http?.reload(), tls.peers?.reload()]);
    const { values } = await metrics.certificateExpiry.get();
    return Object.fromEntries(
      values.map(({ labels, value }) => [
        Object.values(labels).join(' '),
        Math.round((value - Date.now() / 1000) / 86_400),
      ]),
    );
  };
  const before = { 'http leaf': 50, 'http ca': 10, 'http client_ca': 10, 'peer leaf': 50, 'peer ca': 10 };
  expect(await daysLeft()).toEqual(before);

  const renewed = await issueCertificate(next, ['localhost'], days(90));
  install({ ...renewed, key: old.key }, next.cert);
  expect(await daysLeft()).toEqual(before);

  install(renewed, old.cert + next.cert);
  const after = { 'http leaf': 90, 'http ca': 900, 'http client_ca': 10, 'peer leaf': 90, 'peer ca': 900 };
  expect(await daysLeft()).toEqual(after);

  install({ ...renewed, cert: renewed.cert + next.cert }, old.cert);
  expect(await daysLeft()).toEqual(after);

  install(renewed, old.cert);
  expect(await daysLeft()).toEqual({ 'http leaf': 90, 'http client_ca': 10, 'peer leaf': 90 });
});
