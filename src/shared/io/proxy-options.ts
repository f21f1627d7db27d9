import { globalAgent } from 'node:https';
import type { AgentOptions } from 'node:https';

/**
 * Lets an HTTPS agent use the proxy that `NODE_USE_ENV_PROXY` or `--use-env-proxy` enables. Node gives that only to its global agent.
 *
 * @param tunnelMsMax - How long the proxy may take to open a tunnel. Until then, a request can be neither aborted nor timed out.
 */
export function proxyOptions(tunnelMsMax: number): Pick<AgentOptions, 'proxyEnv' | 'timeout'> {
  const { proxyEnv } = globalAgent.options;
  return proxyEnv === undefined ? {} : { proxyEnv, timeout: tunnelMsMax };
}

/** Node's errors name a proxy by its whole URL, which can include a password. */
export function withoutCredentials(message: string): string {
  return message.replace(/\/\/[^/\s]*@/g, '//');
}
