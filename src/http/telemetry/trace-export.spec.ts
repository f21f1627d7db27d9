import { expect, it } from '@jest/globals';
import { readTraceExport } from './trace-export.js';

const origin = 'http://127.0.0.1:9';
const read = (env: NodeJS.ProcessEnv): ReturnType<typeof readTraceExport> =>
  readTraceExport({ OTEL_EXPORTER_OTLP_ENDPOINT: origin, ...env });

it.each<NodeJS.ProcessEnv>([
  { OTEL_EXPORTER_OTLP_ENDPOINT: undefined, OTEL_TRACES_EXPORTER: 'otlp' },
  { OTEL_EXPORTER_OTLP_ENDPOINT: ' ' },
  { OTEL_SDK_DISABLED: 'TRUE', OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' },
  { OTEL_TRACES_EXPORTER: 'none' },
])('traces are off with %j', (env) => {
  expect(read(env)).toBeNull();
});

it.each<[NodeJS.ProcessEnv, string]>([
  [{ OTEL_SDK_DISABLED: 'false', OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: '' }, '/v1/traces'],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: `${origin}/otlp/\r` }, '/otlp/v1/traces'],
  [{ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${origin}/spans` }, '/spans'],
])('with %j spans go to %s', (env, path) => {
  expect(read(env)?.url.href).toBe(origin + path);
});

it.each(['', 'Authorization=Basic YQ==\n', ' a = b%2Cc%3B , empty=,'])('the headers %j are accepted', (text) => {
  expect(read({ OTEL_EXPORTER_OTLP_HEADERS: text })).not.toBeNull();
});

it('the protocol for traces comes first, and propagation can be switched off', () => {
  const protocols = { OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc', OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'HTTP/JSON' };
  expect(read({ ...protocols, OTEL_PROPAGATORS: 'none' })).toMatchObject({
    protocol: 'http/json',
    continuesTraces: false,
  });
});

it.each([
  ['OTEL_EXPORTER_OTLP_ENDPOINT', 'user:password@127.0.0.1:9'],
  ['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', 'http://'],
  ['OTEL_EXPORTER_OTLP_PROTOCOL', 'grpc'],
  ['OTEL_TRACES_EXPORTER', 'zipkin'],
  ['OTEL_EXPORTER_OTLP_HEADERS', 'Authorization: Basic password=='],
  ['OTEL_EXPORTER_OTLP_HEADERS', 'a=b,Authorization: Bearer password'],
  ['OTEL_EXPORTER_OTLP_HEADERS', 'api-key=password%'],
  ['OTEL_EXPORTER_OTLP_HEADERS', 'api-key=password;1'],
  ['OTEL_EXPORTER_OTLP_TRACES_HEADERS', 'api-key=password\nx=1'],
])('%s=%s is refused by its name', (name, text) => {
  expect(() => read({ [name]: text })).toThrow(new RegExp(`^${name} (?!.*password)`));
});

it.each([
  [undefined, '0.5', 1, true],
  ['always_on', undefined, 1, false],
  ['always_off', 'ignored', 0, false],
  ['parentbased_always_off', undefined, 0, true],
  [' TraceIdRatio\r', ' 0.25 ', 0.25, false],
  ['parentbased_traceidratio', '0', 0, true],
  ['parentbased_traceidratio', '', 1, true],
])('the sampler %j with %j has the ratio %d', (sampler, argument, ratio, followsParent) => {
  const env = { OTEL_TRACES_SAMPLER: sampler, OTEL_TRACES_SAMPLER_ARG: argument };
  expect(read(env)?.sampling).toEqual({ ratio, followsParent });
});

it.each([
  ['jaeger_remote', '1', 'OTEL_TRACES_SAMPLER is'],
  ...['10', '-1', '0,1', '10%'].map((argument) => ['traceidratio', argument, 'OTEL_TRACES_SAMPLER_ARG is']),
])('the sampler %s with %s is refused', (sampler, argument, message) => {
  expect(() => read({ OTEL_TRACES_SAMPLER: sampler, OTEL_TRACES_SAMPLER_ARG: argument })).toThrow(message);
});
