import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { shippedNode } from '../../support/cluster/shipped-node.js';
import type { ProbedNode } from '../../support/connections/probed-node.js';
import { Testbed } from '../../support/connections/testbed.js';
import { OtlpReceiver } from '../../support/otlp-receiver.js';
import { endOf, program } from '../../support/raftctl.js';

let testbed: Testbed;
let behavior: 'connects' | 'refuses' | 'is silent';
/** The addresses to which the proxy was asked to connect. */
let tunnels: Set<string>;
let env: Record<string, string>;

async function startProxy(): Promise<string> {
  const proxy = createServer().on('connect', ({ url = '' }: IncomingMessage, near: Socket) => {
    tunnels.add(url);
    testbed.defer(() => near.on('error', () => undefined).destroy());
    if (behavior === 'refuses') {
      near.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    } else if (behavior === 'connects') {
      near.write('HTTP/1.1 200 OK\r\n\r\n');
      pipeline(near, connect(Number(url.split(':')[1]), '127.0.0.1'), near, () => undefined);
    }
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  testbed.defer(() => proxy.close());
  return `http://user:hunter@127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

async function nodeWithCollector(): Promise<{ node: ProbedNode; receiver: OtlpReceiver; address: string }> {
  const receiver = await OtlpReceiver.start();
  testbed.defer(receiver.close.bind(receiver));
  const port = await testbed.withTls(Number(new URL(receiver.env.OTEL_EXPORTER_OTLP_ENDPOINT ?? '').port));
  const address = `127.0.0.1:${port}`;
  const collector = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `https://${address}`,
    OTEL_EXPORTER_OTLP_CERTIFICATE: testbed.caFile,
    OTEL_EXPORTER_OTLP_TIMEOUT: behavior === 'connects' ? '60000' : '500',
  };
  const node = await testbed.node('off', { env: { ...env, ...receiver.env, ...collector } });
  await node.request('GET', '/key/a');
  return { node, receiver, address };
}

describe('a proxy', () => {
  beforeEach(async () => {
    testbed = await Testbed.create();
    tunnels = new Set();
    env = { NODE_USE_ENV_PROXY: '1', https_proxy: await startProxy(), no_proxy: '', NO_PROXY: '' };
  });

  afterEach(() => testbed.destroy());

  it('carries the traces of a node', async () => {
    behavior = 'connects';
    const { receiver, address } = await nodeWithCollector();
    await receiver.span(({ name }) => name === 'GET /key/*');
    expect([...tunnels]).toEqual([address]);
  });

  it.each(['refuses', 'is silent'] as const)('that %s costs a node only its traces', async (given) => {
    behavior = given;
    const { node } = await nodeWithCollector();
    await node.process.says('spans are dropped');
    expect(node.process.output).not.toContain('hunter');
    await node.untilOk('GET', '/readyz');
  });

  it.each(['refuses', 'is silent'] as const)(
    'that %s fails a backup to S3, and gets no request for the cluster',
    async (given) => {
      behavior = given;
      const { ports } = await testbed.node('accept');
      const cluster = ['--endpoints', `https://127.0.0.1:${ports.http}`, '--cacert', testbed.caFile];
      const s3 = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b', AWS_EC2_METADATA_DISABLED: 'true' };
      const args = [program, ...cluster, 'backup', 's3://bucket/a', '--s3-endpoint', 'https://127.0.0.2:1'];
      const options = { env: { ...env, ...s3, AWS_MAX_ATTEMPTS: '1', HOME: testbed.folder } };
      const { code, errors } = await endOf(spawn(shippedNode, args, options));
      expect([code === 0, [...tunnels]]).toEqual([false, ['127.0.0.2:1']]);
      expect(errors).toContain('Check HTTPS_PROXY');
      expect(errors).not.toContain('hunter');
    },
  );
});
