import { jest } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import { scriptedRuntime, silence } from './scripted-client.js';
import type { Sent } from './scripted-client.js';

export type Request = Sent & { readonly node: string };
export type Respond = (request: Request) => Response | Promise<Response>;

interface ScriptedCluster {
  readonly client: RaftdbClient;
  readonly requests: () => string[];
  readonly to: (route: string) => Request[];
  readonly closeIdle: jest.Mock<(base: URL) => string>;
}

/** A client that starts at node `a`. */
export function clientOf(respond: Respond, options: Partial<ClientOptions> = {}): ScriptedCluster {
  const sent: Request[] = [];
  const closeIdle = jest.fn((base: URL) => base.hostname);
  const transport = new FetchTransport(async (url, init) => {
    const { hostname: node, pathname, search } = new URL(url);
    const request = { ...init, node, path: pathname + search, atMs: performance.now() } as Request;
    sent.push(request);
    return Promise.race([respond(request), silence(request)]);
  });
  const runtime = { ...scriptedRuntime(), random: () => 0 };
  const given = { endpoints: 'a,b,c', batching: false, transport: Object.assign(transport, { closeIdle }), runtime };
  const requests = () => sent.map(({ node, path }) => node + path);
  const to = (route: string) => sent.filter(({ path }) => path.startsWith(route));
  return { client: new RaftdbClient({ ...given, ...options }), requests, to, closeIdle };
}

export const written = { revision: 1 };
export const isProbe = ({ path }: Request): boolean => path === '/probe';
export const degraded: Respond = (request) => Response.json(isProbe(request) ? { degraded: true } : written);
export const frozenA: Respond = (request) => (request.node === 'a' ? silence(request) : degraded(request));
export const after = (ms: number, body: object): Promise<Response> =>
  new Promise<Response>((resolve) => setTimeout(resolve, ms, Response.json(body)));
export const slowWrites =
  (ms: number, cluster: { degraded: boolean }): Respond =>
  (request) =>
    isProbe(request) ? Response.json(cluster) : after(ms, written);
