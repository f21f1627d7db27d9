import { readFileSync } from 'node:fs';
import { Agent as HttpAgent } from 'node:http';
import type { ClientRequest } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { SettingsError } from '../../../platform/config/values/messages.js';
import { decodeFileText, encodingFault } from '../../../shared/io/file-text.js';
import { socketLookup } from '../../../shared/io/name-resolver.js';
import { proxyOptions } from '../../../shared/io/proxy-options.js';
import { otlpVariable } from '../trace-export.js';

/** The default of the specification, and the longest delay of a timer. */
const TIMEOUT_MS = 10_000;
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/** Node calls this method of an agent for each new request. Its types omit it. */
interface RequestAgent extends HttpAgent {
  addRequest(request: ClientRequest, ...rest: unknown[]): void;
}

/**
 * The exporter's connections, on which each request ends in time and no error is unhandled.
 *
 * The SDK's own timeout only counts silence on an open connection. And if a retry is due just after its deadline, the SDK abandons
 * a request without an error listener, whose connection would later stop the process.
 *
 * @throws SettingsError if a certificate or key cannot be read.
 */
export function exportAgent({ protocol }: URL, env: NodeJS.ProcessEnv): HttpAgent {
  const timeoutMs = timeoutMsOf(env);
  const shared = { keepAlive: true, lookup: socketLookup() };
  const agent = (
    protocol === 'https:'
      ? new HttpsAgent({
          ...shared,
          ...proxyOptions(timeoutMs),
          ca: fileOf(env, 'CERTIFICATE'),
          allowPartialTrustChain: true,
          cert: fileOf(env, 'CLIENT_CERTIFICATE'),
          key: fileOf(env, 'CLIENT_KEY'),
        })
      : new HttpAgent(shared)
  ) as RequestAgent;
  const addRequest = agent.addRequest.bind(agent);
  agent.addRequest = (request, ...rest): void => {
    guard(request, timeoutMs);
    addRequest(request, ...rest);
  };
  const createConnection = agent.createConnection.bind(agent);
  // Node has no listener while it returns a connection to the pool, which is when it reports a write that failed after an early response.
  agent.createConnection = (...options) => createConnection(...options)?.on('error', () => undefined);
  return agent;
}

function fileOf(env: NodeJS.ProcessEnv, ending: string): string | undefined {
  const variable = otlpVariable(env, ending);
  let text;
  try {
    text = variable && decodeFileText(readFileSync(variable.text));
  } catch {
    // The text may be the key itself.
    throw new SettingsError(`${variable?.name ?? ending} names no readable file; check its path and permissions`);
  }
  if (text === null) {
    throw new SettingsError(`the file of ${variable?.name ?? ending} ${encodingFault}`);
  }
  return text;
}

function timeoutMsOf(env: NodeJS.ProcessEnv): number {
  const given = Number(otlpVariable(env, 'TIMEOUT')?.text);
  return given > 0 ? Math.min(given, TIMEOUT_MS_MAX) : TIMEOUT_MS;
}

function guard(request: ClientRequest, timeoutMs: number): void {
  const timer = setTimeout(() => request.destroy(new Error('Request timed out')), timeoutMs).unref();
  request.on('error', () => undefined);
  request.once('close', () => {
    clearTimeout(timer);
  });
}
