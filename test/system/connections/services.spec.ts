import { chmodSync, chownSync, copyFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { cutKinds } from '../../support/connections/cutting-proxy.js';
import type { CuttingProxy } from '../../support/connections/cutting-proxy.js';
import { describeWithProc } from '../../support/connections/open-connections.js';
import { Testbed } from '../../support/connections/testbed.js';
import { TestIssuer } from '../../support/http/test-issuer.js';
import { describeIf } from '../../support/optional.js';
import { OtlpReceiver } from '../../support/otlp-receiver.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { canStartPostgres } from '../../support/postgres/postgres.js';

/** More than discovery and the request for the keys take together. */
const issuerSteps = 22;

/** After each cut of a sweep, a node backs off from Postgres for one to two seconds. That alone takes over four minutes. */
const postgresSweepMsMax = 900_000;

let testbed: Testbed;

describeWithProc('a node', () => {
  beforeEach(async () => {
    testbed = await Testbed.create();
  });

  afterEach(() => testbed.destroy());

  describe.each(['http', 'https'])('that calls over %s', (scheme) => {
    async function proxyTo(url = ''): Promise<CuttingProxy> {
      const port = Number(new URL(url).port);
      return testbed.proxy(scheme === 'https' ? await testbed.withTls(port) : port);
    }

    it('outlives cuts of its connections to JWT issuers', async () => {
      // A node pauses for seconds between its calls to one issuer, so each cut has an issuer of its own.
      const cuts = cutKinds.flatMap((kind) => Array.from({ length: issuerSteps }, (_, step) => ({ ...kind, step })));
      const issuers: Record<string, object> = {};
      for (const [position, cut] of cuts.entries()) {
        const issuer = await TestIssuer.start();
        testbed.defer(() => issuer.stop());
        const proxy = await proxyTo(issuer.url);
        proxy.plan(cut);
        issuer.url = `${scheme}://${proxy.address}`;
        issuers[`issuer${position}`] = { url: issuer.url, audience: 'raftdb', caFile: testbed.caFile };
      }
      const joinToken = join(testbed.folder, 'join-token');
      writeFileSync(joinToken, 'j'.repeat(40));
      const env = { RAFTDB_JWT_ISSUERS: JSON.stringify(issuers), RAFTDB_JOIN_TOKEN_FILE: joinToken };
      const node = await testbed.node('off', { env });
      await node.untilMetric('jwt_issuer_up', cuts.length);
      expect(node.process.output).toContain('cannot load the keys');
      await node.expectHealthy();
    });

    it('outlives cuts of its connections to a trace collector', async () => {
      const receiver = await OtlpReceiver.start();
      testbed.defer(receiver.close.bind(receiver));
      const proxy = await proxyTo(receiver.env.OTEL_EXPORTER_OTLP_ENDPOINT);
      const endpoint = { OTEL_EXPORTER_OTLP_ENDPOINT: `${scheme}://${proxy.address}` };
      const env = { ...receiver.env, ...endpoint, OTEL_EXPORTER_OTLP_CERTIFICATE: testbed.caFile };
      const node = await testbed.node('off', { env });
      await proxy.sweep(async () => {
        const spans = await node.metric('trace_spans_total');
        await node.request('GET', '/key/a');
        await node.process.until(async () => (await node.metric('trace_spans_total')) > spans, 'done with an export');
      }, 2);
      await node.expectHealthy();
      await receiver.span(({ name }) => name === 'GET /key');
    });
  });

  describeIf(canStartPostgres())('on Postgres', () => {
    it.each(['disable', 'verify-full'])(
      'outlives cuts of its sessions with sslmode=%s',
      async (sslmode) => {
        const url = new URL((await startPostgres()).url);
        const proxy = await testbed.proxy(Number(url.port));
        url.host = proxy.address;
        url.search = new URLSearchParams({
          sslmode,
          ...(sslmode !== 'disable' && { sslrootcert: testbed.caFile }),
        }).toString();
        const flags = ['--storage=postgres', '--postgres-timeout-ms=600000'];
        const node = await testbed.node('off', { flags, env: { RAFTDB_POSTGRES_URL: url.href } });
        const write = (): Promise<void> => node.untilOk('PUT', '/key/a', '1');
        await proxy.sweep(write, 20);
        await write();
        // One session is for the log, and one for the snapshots.
        await node.expectHealthy(2);
      },
      postgresSweepMsMax,
    );
  });
});

/** The server accepts TLS. It may run as another user, who must be able to reach its data and own its key. */
async function startPostgres(): Promise<PostgresServer> {
  chmodSync(testbed.folder, 0o755);
  const server = await PostgresServer.start({ folder: join(testbed.folder, 'postgres') });
  testbed.defer(() => server.stop());
  const data = join(testbed.folder, 'postgres', 'data');
  const { uid, gid } = statSync(data);
  for (const extension of ['crt', 'key']) {
    const file = join(data, `server.${extension}`);
    copyFileSync(join(testbed.tlsDir, `tls.${extension}`), file);
    chmodSync(file, 0o600);
    chownSync(file, uid, gid);
  }
  await server.query('ALTER SYSTEM SET ssl = on');
  await server.pause();
  await server.resume();
  return server;
}
