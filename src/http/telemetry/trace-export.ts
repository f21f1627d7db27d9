import { validateHeaderName, validateHeaderValue } from 'node:http';
import { quote, SettingsError } from '../../platform/config/values/messages.js';

/** Where and how spans are exported. The other `OTEL_*` variables are read in traces/ or by the SDK. */
export interface TraceExport {
  readonly url: URL;
  readonly protocol: 'http/protobuf' | 'http/json';
  /** Whether the `traceparent` of a request is continued. */
  readonly continuesTraces: boolean;
  readonly sampling: Sampling;
}

export interface Sampling {
  /** The part of the traces that is sampled, from 0 to 1. */
  readonly ratio: number;
  /** Whether the sampling flag of a `traceparent` overrides the ratio. */
  readonly followsParent: boolean;
}

/**
 * @returns Null if traces are off. Unlike in the SDK there is no default endpoint, not even in place of a malformed one.
 * @throws SettingsError if the variables ask for what this program cannot do.
 */
export function readTraceExport(env: NodeJS.ProcessEnv): TraceExport | null {
  const endpoint = otlpVariable(env, 'ENDPOINT');
  const exporters = wordsOf(env.OTEL_TRACES_EXPORTER, 'otlp');
  if (
    endpoint === undefined ||
    wordsOf(env.OTEL_SDK_DISABLED, 'false').includes('true') ||
    exporters.includes('none')
  ) {
    return null;
  }
  if (!exporters.includes('otlp')) {
    throw new SettingsError(`OTEL_TRACES_EXPORTER is ${quote(exporters.join())}; use otlp or none`);
  }
  checkHeaders(env);
  return {
    protocol: protocolOf(otlpVariable(env, 'PROTOCOL')),
    url: urlOf(endpoint),
    continuesTraces: !wordsOf(env.OTEL_PROPAGATORS, 'tracecontext').includes('none'),
    sampling: samplingOf(env),
  };
}

interface Variable {
  readonly name: string;
  readonly text: string;
}

/** The variable for traces, or else the one for all signals. An empty one counts as unset. */
export function otlpVariable(env: NodeJS.ProcessEnv, ending: string): Variable | undefined {
  return [`OTEL_EXPORTER_OTLP_TRACES_${ending}`, `OTEL_EXPORTER_OTLP_${ending}`]
    .map((name) => ({ name, text: env[name]?.trim() ?? '' }))
    .find(({ text }) => text !== '');
}

function wordsOf(text: string | undefined, fallback: string): readonly string[] {
  return text?.toLowerCase().match(/[^\s,]+/g) ?? [fallback];
}

/** The SDK would skip or cut a malformed entry silently, or fail each export with an error that quotes it. */
function checkHeaders(env: NodeJS.ProcessEnv): void {
  for (const name of ['OTEL_EXPORTER_OTLP_TRACES_HEADERS', 'OTEL_EXPORTER_OTLP_HEADERS']) {
    const entries = (env[name] ?? '').split(',').filter((entry) => entry.trim() !== '');
    if (!entries.every(isHeader)) {
      // The text usually contains a secret.
      throw new SettingsError(
        `${name} is malformed; write name=value,name=value and percent-encode any , ; or % in a value`,
      );
    }
  }
}

function isHeader(entry: string): boolean {
  const [, name = '', value = ''] = /^([^=;]*)=([^;]*)$/.exec(entry) ?? [];
  try {
    validateHeaderName(decodeURIComponent(name.trim()));
    validateHeaderValue('value', decodeURIComponent(value.trim()));
    return true;
  } catch {
    return false;
  }
}

function protocolOf(variable: Variable | undefined): TraceExport['protocol'] {
  if (variable === undefined) {
    return 'http/protobuf';
  }
  const protocol = variable.text.toLowerCase();
  if (protocol !== 'http/protobuf' && protocol !== 'http/json') {
    throw new SettingsError(
      `${variable.name} is ${quote(variable.text)}; use http/protobuf or http/json and the receiver's HTTP port, usually 4318`,
    );
  }
  return protocol;
}

function urlOf({ name, text }: Variable): URL {
  const url = /^https?:\/\//i.test(text) ? URL.parse(text) : null;
  if (url === null) {
    // The text may contain a password.
    throw new SettingsError(`${name} is not an HTTP URL; write it like http://collector:4318`);
  }
  if (name === 'OTEL_EXPORTER_OTLP_ENDPOINT') {
    url.pathname = url.pathname.replace(/\/?$/, '/v1/traces');
  }
  return url;
}

function samplingOf(env: NodeJS.ProcessEnv): Sampling {
  const name = wordsOf(env.OTEL_TRACES_SAMPLER, 'parentbased_always_on').join();
  const root = name.replace(/^parentbased_/, '');
  const followsParent = root !== name;
  if (root === 'always_on' || root === 'always_off') {
    return { ratio: root === 'always_on' ? 1 : 0, followsParent };
  }
  if (root !== 'traceidratio') {
    throw new SettingsError(
      `OTEL_TRACES_SAMPLER is ${quote(name)}; use always_on, always_off or traceidratio, with or without parentbased_ before it`,
    );
  }
  const text = wordsOf(env.OTEL_TRACES_SAMPLER_ARG, '1').join();
  const ratio = Number(text);
  if (!(ratio >= 0 && ratio <= 1)) {
    throw new SettingsError(`OTEL_TRACES_SAMPLER_ARG is ${quote(text)}; use a number from 0 to 1, such as 0.25`);
  }
  return { ratio, followsParent };
}
