import { spawn } from 'node:child_process';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { metricOf } from '../../../scripts/bench/systems/raftdb.js';
import { environmentWithoutSettings } from '../../support/cluster/launched-node.js';
import { freePorts } from '../../support/ports.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { OtlpReceiver } from '../../support/otlp-receiver.js';
import type { ReceivedSpan } from '../../support/otlp-receiver.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';

const [traceId, parentSpanId] = ['ab'.repeat(16), 'cd'.repeat(8)];
const traceparent = `00-${traceId}-${parentSpanId}-01`;
const cleanups: (() => unknown)[] = [];
let receiver: OtlpReceiver;

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    await cleanup();
  }
});

describe('a cluster that exports traces', () => {
  let cluster: ProcessCluster;

  beforeAll(async () => {
    receiver = await OtlpReceiver.start();
    cluster = await ProcessCluster.start(2, ['--log-requests', 'all'], { env: () => receiver.env });
  });

  afterAll(async () => {
    await cluster.destroy();
    receiver.close();
  });

  it.each(['node01', 'node02'])('continues a trace with the stages of a write to %s, leader or not', async (id) => {
    await put(cluster.node(id), { traceparent, 'x-request-id': id });
    const request = await spanOf(id);
    const attributes = { 'service.name': 'raftdb', 'service.instance.id': id, 'http.response.status_code': 200 };
    expect(request).toMatchObject({ name: 'PUT /key/*', traceId, parentSpanId, attributes });
    const stages = receiver.spans.filter((span) => span.parentSpanId === request.spanId);
    expect(stages.map(({ name }) => name).join()).toContain('raftdb.wait,raftdb.replicate,raftdb.apply');
    const inner = stages.flatMap((span) => [span.startTimeUnixNano, span.endTimeUnixNano]);
    const times = [request.startTimeUnixNano, ...inner, request.endTimeUnixNano];
    expect(times).toEqual([...times].sort());
    expect(JSON.stringify(receiver.spans)).not.toContain('private');
  });

  it('traces neither probes nor unsampled parents, and starts a logged trace for a malformed parent', async () => {
    const node = cluster.node('node01');
    await node.json('/livez', { headers: { 'x-request-id': 'untraced' } });
    await put(node, { traceparent: traceparent.replace(/1$/, '0'), 'x-request-id': 'untraced' });
    await put(node, { traceparent: traceparent.repeat(200), 'x-request-id': 'malformed' });
    const span = await spanOf('malformed');
    expect(span.parentSpanId).toBeUndefined();
    await node.says(`"traceId":"${span.traceId}"`);
    expect(JSON.stringify(receiver.spans)).not.toContain('untraced');
  });

  it('shares one trace with the handler and the client of a Nest application', async () => {
    const node = cluster.node('node02');
    const [port = 0] = await freePorts(1);
    startApplication(['examples/nest/dist/main.js'], { PORT: String(port), RAFTDB_ENDPOINTS: node.url });
    const order = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"article":"lamp"}' };
    await node.until(async () => (await fetch(`http://127.0.0.1:${port}/orders/1`, order)).ok, 'used by the shop');
    const handler = await receiver.span(({ attributes }) => Object.values(attributes).includes('/orders/1'));
    const applied = await receiver.span((span) => span.traceId === handler.traceId && span.name === 'raftdb.apply');
    expect((await receiver.pathTo(applied)).map(summary)).toEqual([
      'shop server POST',
      'shop client POST',
      'raftdb server POST /txn',
      'raftdb internal raftdb.apply',
    ]);
  });
});

describe('one node', () => {
  beforeEach(async () => {
    receiver = await OtlpReceiver.start();
    cleanups.push(receiver.close.bind(receiver));
  });

  it('follows the standard variables, and exports its last spans when it stops', async () => {
    const node = await startNode({
      OTEL_EXPORTER_OTLP_PROTOCOL: '',
      OTEL_EXPORTER_OTLP_HEADERS: 'x-tenant=a%20b',
      OTEL_BSP_SCHEDULE_DELAY: '600000',
      OTEL_SERVICE_NAME: 'coordination',
      OTEL_TRACES_SAMPLER: 'ParentBased_TraceIdRatio',
      OTEL_TRACES_SAMPLER_ARG: '0',
    });
    await put(node, { 'x-request-id': 'untraced' });
    await put(node, { traceparent });
    expect(await node.stop('SIGTERM')).toBe(0);
    const headers = { 'content-type': 'application/x-protobuf', 'x-tenant': 'a b' };
    expect(receiver.exports).toMatchObject([{ path: '/v1/traces', headers }]);
    const parts = [Buffer.from(traceId, 'hex'), 'coordination', 'untraced'];
    expect(parts.map((part) => receiver.exports[0]?.body.includes(part))).toEqual([true, true, false]);
  });

  it('drops spans beyond its queue while the receiver stalls, and still stops in order', async () => {
    receiver.behavior = 'stall';
    const timeouts = { OTEL_EXPORTER_OTLP_TIMEOUT: '600000', OTEL_BSP_EXPORT_TIMEOUT: '600000' };
    const node = await startNode({ OTEL_BSP_MAX_QUEUE_SIZE: '10', ...timeouts });
    await Promise.all(Array.from({ length: 50 }, () => put(node)));
    // A write has at least four spans. One batch is under way, and the queue is full.
    expect(await metricOf(node.url, 'raftdb_trace_spans_total{outcome="dropped"}')).toBeGreaterThanOrEqual(180);
    expect(await node.stop('SIGTERM')).toBe(0);
    await node.says('"stopped"');
    expect(node.output).not.toContain('still open');
  });

  it('warns of a receiver that is down, and exports again when it is back', async () => {
    receiver.behavior = 'reset';
    const node = await startNode({ OTEL_EXPORTER_OTLP_TIMEOUT: '700' });
    await put(node);
    await node.says('spans are dropped');
    receiver.behavior = 'accept';
    await put(node, { 'x-request-id': 'again' });
    expect((await spanOf('again')).name).toBe('PUT /key/*');
  });

  it('runs without traces if their protocol is not supported', async () => {
    const node = await startNode({ OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' });
    await node.says('traces are off: OTEL_EXPORTER_OTLP_PROTOCOL');
    await put(node);
    await node.stop('SIGTERM');
    expect(receiver.exports).toEqual([]);
  });

  it.each([
    ['on', ['shop client PUT', 'shop server PUT', 'shop internal PUT /key/*']],
    ['off', ['shop client PUT', 'shop server PUT /key/*']],
  ])('uses the SDK of the application that embeds it, whose server spans are %s', async (SERVER_SPANS, path) => {
    const script = `
      import { trace } from '@opentelemetry/api';
      import { RaftdbClient } from 'raftdb-client';
      import { startNode } from './dist/index.js';
      const node = await trace.getTracer('shop').startActiveSpan('start', () => startNode());
      const client = new RaftdbClient({ endpoints: node.url });
      await client.put('a', 1);
      await client.put('a', 2, { ifRevision: 999 }).catch(() => undefined);
      await node.stop();
      setInterval(() => undefined, 1000);
      trace.getTracer('shop').startSpan('stopped').end();`;
    startApplication(['--input-type=module', '-e', script], { SERVER_SPANS });
    await receiver.span(({ name }) => name === 'stopped');
    const writes = receiver.spans.filter(({ name }) => name === 'PUT /key/*');
    // The first attempt asks for the log time. That and the condition are headers, which the instrumentation must not lose.
    expect(writes.map(({ attributes }) => attributes['http.response.status_code'])).toEqual([409, 200, 412]);
    for (const write of writes) {
      expect((await receiver.pathTo(write)).map(summary)).toEqual(path);
    }
  });
});

async function startNode(env: Readonly<Record<string, string>>): Promise<NodeProcess> {
  const cluster = await ProcessCluster.start(1, [], { env: () => ({ ...receiver.env, ...env }) });
  cleanups.push(() => cluster.destroy());
  return cluster.node('node01');
}

function startApplication(args: readonly string[], env: Readonly<Record<string, string>>): void {
  const child = spawn(process.execPath, ['--import', './test/system/telemetry/application-sdk.mjs', ...args], {
    env: { ...environmentWithoutSettings(), ...receiver.env, ...env },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  cleanups.push(() => child.kill('SIGKILL'));
}

async function put(node: NodeProcess, headers: Readonly<Record<string, string>> = {}): Promise<void> {
  expect((await node.json('/key/private', { method: 'PUT', headers, body: '"private"' })).status).toBe(200);
}

function spanOf(requestId: string): Promise<ReceivedSpan> {
  return receiver.span(({ attributes }) => attributes['raftdb.request.id'] === requestId);
}

function summary({ attributes, kind, name }: ReceivedSpan): string {
  return [attributes['service.name'], ['internal', 'server', 'client'][kind - 1], name].join(' ');
}
