import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { until } from '../../../../test/support/eventually.js';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { RaftdbClient } from '../../../client/src/index.js';
import { openS3Client } from '../../src/backups/s3-client.js';
import { newAgeKey } from '../support/age-keys.js';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Environment, Run } from '../../../../test/support/raftctl.js';

const keys = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };
/** A node disconnects a reader after twice this time. */
const requestTimeoutMs = 1000;

let cluster: ProcessCluster;
let folder: string;
let url: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftctl-s3-'));
  cluster = await ProcessCluster.start(1, [
    `--http-request-timeout-ms=${requestTimeoutMs}`,
    `--http-header-timeout-ms=${requestTimeoutMs}`,
  ]);
  ({ url } = cluster.node('node01'));
  const client = new RaftdbClient(url);
  // Three parts, and after the first one more than socket buffers hold.
  for (let index = 0; index < 48; index += 1) {
    await client.put(`large/${index}`, 'x'.repeat(500_000));
  }
  await client.close();
});

afterAll(async () => {
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

function backUp(endpoint: string, env: Environment, location = ['s3://bucket/a.backup']): Promise<Run> {
  return endOf(startIn(folder, ['backup', ...location, '--s3-endpoint', endpoint, '--endpoints', url], env));
}

/** Accepts multipart uploads, and has no objects to read. */
class MockS3 {
  /** The parts of each completed upload. */
  readonly completed: (readonly Buffer[])[] = [];
  readonly deleted: string[] = [];
  /** Listed, but reading them is denied. */
  names: readonly string[] = [];
  beforeFirstPart = (): Promise<unknown> => Promise.resolve();
  private parts: Buffer[] = [];
  private partCount = 0;

  readonly respond: RequestListener = (request, response) => void this.handle(request, response);

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://s3.test');
    if (query.has('partNumber') && (this.partCount += 1) === 1) {
      await this.beforeFirstPart();
    }
    const body = await buffer(request);
    if (query.has('uploads')) {
      this.parts = [];
    } else if (query.has('partNumber')) {
      this.parts.push(body);
    } else if (request.method === 'POST') {
      this.completed.push(this.parts);
    } else if (request.method === 'DELETE') {
      this.deleted.push(...(query.has('uploadId') ? [] : [pathname]));
    } else if (!query.has('list-type')) {
      response.writeHead(403).end('<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>');
      return;
    }
    const contents = this.names.map((name) => `<Contents><Key>${name}</Key><Size>100</Size></Contents>`);
    response.setHeader('etag', '"part"').end(`<Result><UploadId>1</UploadId>${contents.join('')}</Result>`);
  }

  /** For each completed upload, its number of parts and whether its checksum matches. */
  get uploads(): readonly (readonly [number, boolean])[] {
    return this.completed.map((parts) => {
      const whole = Buffer.concat(parts);
      return [parts.length, createHash('sha256').update(whole.subarray(0, -32)).digest().equals(whole.subarray(-32))];
    });
  }
}

it('uploads several parts to an S3 server with a private CA', async () => {
  const certificates = join(folder, 'certificates');
  await makeCertificates({ hosts: ['127.0.0.1'], folder: certificates });
  const [cert, key] = ['tls.crt', 'tls.key'].map((name) => readFileSync(join(certificates, '127.0.0.1', name)));
  const s3 = new MockS3();
  const server = createServer({ cert, key }, s3.respond);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const run = await backUp(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, {
    ...keys,
    AWS_CA_BUNDLE: join(certificates, 'ca.crt'),
  });
  server.close();
  expect([run, s3.uploads]).toMatchObject([{ code: 0 }, [[3, true]]]);
});

describe('a link so slow that the node disconnects', () => {
  async function cutOffs(): Promise<number> {
    const metrics = await (await fetch(`${url}/metrics`)).text();
    return Number(/^raftdb_http_slow_clients_total{direction="response"} (\d+)/m.exec(metrics)?.[1] ?? 0);
  }

  async function backUpSlowly(
    env: Environment,
    flags: readonly string[] = [],
    s3 = new MockS3(),
  ): Promise<readonly [Run | undefined, MockS3['uploads']]> {
    const before = await cutOffs();
    s3.beforeFirstPart = () => until(async () => (await cutOffs()) > before);
    let run: Run | undefined;
    await withServer(s3.respond, async (endpoint) => {
      run = await backUp(`http://${endpoint}`, { ...keys, ...env }, ['s3://bucket/a.backup', ...flags]);
    });
    return [run, s3.uploads];
  }

  it('gets one whole backup', async () => {
    expect(await backUpSlowly({ TMPDIR: folder })).toMatchObject([
      { code: 0, errors: expect.stringContaining('Retrying through a temporary file') },
      [[3, true]],
    ]);
  });

  it('gets one whole encrypted backup', async () => {
    const { recipient, identityFile } = await newAgeKey(join(folder, 'identity'));
    const s3 = new MockS3();
    const [run] = await backUpSlowly({ TMPDIR: folder }, ['--recipient', ...recipient], s3);
    expect(run).toMatchObject({ code: 0, errors: expect.stringContaining('Retrying through a temporary file') });
    const uploaded = Buffer.concat(s3.completed.flat());
    expect(uploaded.includes('x'.repeat(16))).toBe(false);
    writeFileSync(join(folder, 'uploaded'), uploaded);
    const check = ['restore', 'uploaded', '--dry-run', '--identity-file', identityFile, '--endpoints', url];
    expect((await endOf(startIn(folder, check, {}))).out).toContain('Would restore 48 keys');
  });

  it('gets none without a temporary directory, and the message names cause and remedy', async () => {
    expect(await backUpSlowly({ TMPDIR: join(folder, 'missing') })).toMatchObject([
      { code: 1, errors: expect.stringMatching(/the storage had held it up.*Set TMPDIR/s) },
      [],
    ]);
  });
});

it.each<[string, RequestListener, RegExp]>([
  ['stalls', () => undefined, /stalled for 0.1s. Check the server/],
  ['a proxy refuses', (_, response) => response.writeHead(503).end('no upstream'), /status 503 is not from S3. Check/],
])('names cause and remedy of an upload that %s', async (what, respond, message) => {
  const env = jest.replaceProperty(process, 'env', { ...keys, HOME: folder, AWS_EC2_METADATA_DISABLED: 'true' });
  await withServer(respond, async (endpoint) => {
    const client = openS3Client({ s3Endpoint: `http://${endpoint}` }, what === 'stalls' ? 100 : undefined);
    await expect(client.send(new PutObjectCommand({ Bucket: 'bucket', Key: 'a', Body: 'x' }))).rejects.toThrow(message);
    client.destroy();
  });
  env.restore();
});

it('saves a backup but deletes none without permission to read them', async () => {
  const s3 = new MockS3();
  s3.names = ['raftdb-2020-01-31T02-00-00.000Z.backup'];
  await withServer(s3.respond, async (endpoint) => {
    expect(await backUp(`http://${endpoint}`, keys, ['s3://bucket', '--keep', '1'])).toMatchObject({
      code: 0,
      errors: expect.stringMatching(/must read but cannot.*403 AccessDenied/),
    });
  });
  expect([s3.uploads, s3.deleted]).toEqual([[[3, true]], []]);
});

it('names the KMS permissions if S3 may not use its key', async () => {
  const denied = '<Error><Code>AccessDenied</Code><Message>Not authorized to perform: kms:Decrypt</Message></Error>';
  await withServer(
    (_request, response) => response.writeHead(403).end(denied),
    async (endpoint) => {
      expect((await backUp(`http://${endpoint}`, keys)).errors).toContain('kms:GenerateDataKey and kms:Decrypt');
    },
  );
});

it.each<[string, string, RequestListener]>([
  [
    'AccessDenied: Wrong audience',
    'token',
    (_request, response) =>
      response
        .writeHead(403)
        .end(
          '<ErrorResponse><Error><Code>AccessDenied</Code><Message>Wrong audience</Message></Error></ErrorResponse>',
        ),
  ],
  ['socket hang up', 'token', (request) => request.socket.destroy()],
  ['ENOENT', 'missing', (_request, response) => response.end()],
])('blames the role, not the S3 endpoint, for "%s"', async (cause, tokenFile, sts) => {
  writeFileSync(join(folder, 'token'), 'token');
  await withServer(sts, async (endpoint) => {
    const { code, errors } = await backUp(`http://${endpoint}`, {
      AWS_ENDPOINT_URL_STS: `http://${endpoint}`,
      AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backups',
      AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, tokenFile),
    });
    expect([code, errors]).toEqual([1, expect.stringMatching(`Cannot get S3 credentials: ${cause}.*AWS_ROLE_ARN`)]);
    expect(errors).not.toContain('--s3-endpoint');
  });
});
