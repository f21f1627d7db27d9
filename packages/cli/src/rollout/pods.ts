import { existsSync } from 'node:fs';
import { RaftdbClient, RaftdbError } from '../../../client/src/index.js';
import type { ClientOptions } from '../../../client/src/index.js';
import { messageOf } from '../../../client/src/message-of.js';
import { clientOptions, completed } from '../connection.js';
import type { ConnectionOptions } from '../connection.js';
import type { Plan, Release } from './plan.js';

export interface MemberState {
  readonly id: string;
  readonly voter: boolean;
  /** Null if the responding node could not ask a leader. */
  readonly healthy: boolean | null;
}

/** The part of `GET /cluster` that the guard reads. */
export interface ClusterState {
  readonly clusterId: string;
  readonly members: readonly MemberState[];
  readonly commitIndex: number;
  readonly configurationIndex: number;
}

/** `down`: the pods have no leader or do not run. `unknown`: they cannot be asked, so they may be serving. */
export type Observation =
  | { readonly kind: 'up'; readonly cluster: ClusterState }
  | { readonly kind: 'down' }
  | { readonly kind: 'unknown'; readonly reason: string };

/** The body of `PUT /cluster/size`. */
export interface Size {
  readonly members: number;
  readonly drainOnly: boolean;
}

export type Announced = 'accepted' | 'failed';

/** The deployed pods, as the guard reaches them. */
export interface Pods {
  observe(): Promise<Observation>;
  announce(id: string, size: Size): Promise<Announced>;
}

const requestTimeoutMs = 3000;

export class HttpPods implements Pods {
  /** Null without a CA. cert-manager issues it only after the upgrade that turns TLS on. */
  private readonly secure: ClientOptions | null;
  private readonly token: ClientOptions['token'];

  constructor(
    private readonly plan: Plan,
    private readonly deployed: Release,
    flags: ConnectionOptions,
  ) {
    const { cacert } = completed(flags);
    const hasCa = cacert !== undefined && existsSync(cacert);
    if (!hasCa) {
      delete process.env.RAFTDB_CACERT;
    }
    const options = clientOptions(flags);
    this.secure = hasCa ? options : null;
    this.token = options.token;
  }

  /** Asks only pods that exist: DNS would cache the absence of the others, and delay a scale-up. */
  async observe(): Promise<Observation> {
    const finished = new AbortController();
    const asked = Array.from({ length: this.deployed.replicas }, async (_, ordinal) => {
      const cluster = await this.withPod(`${this.plan.name}-${ordinal}`, (client) =>
        client.request<ClusterState>('GET', '/cluster', { signal: finished.signal }),
      );
      if (hasLeader(cluster)) {
        finished.abort();
      }
      return cluster;
    });
    const results = await Promise.allSettled(asked);
    const responses = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    const cluster = responses.find(hasLeader);
    if (cluster !== undefined) {
      return { kind: 'up', cluster };
    }
    const reason = results
      .flatMap((result) => (result.status === 'rejected' ? [messageOf(result.reason)] : []))
      .find((message) => !/ECONNREFUSED|ENOTFOUND/.test(message));
    return responses.length > 0 || reason === undefined ? { kind: 'down' } : { kind: 'unknown', reason };
  }

  async announce(id: string, size: Size): Promise<Announced> {
    try {
      await this.withPod(id, (client) => client.request('PUT', '/cluster/size', { body: size }));
      return 'accepted';
    } catch {
      return 'failed';
    }
  }

  /** Tries HTTPS first. Plain HTTP is used only if the target release allows it too. */
  private async withPod<Result>(id: string, ask: Ask<Result>): Promise<Result> {
    const { token, secure, plan } = this;
    const address = `${id}.${plan.domain}:${this.deployed.httpPort}`;
    if (secure !== null || !plan.allowHttp) {
      try {
        return await using({ endpoints: `https://${address}`, token, tls: secure?.tls }, ask);
      } catch (error) {
        if (!plan.allowHttp || !(error instanceof RaftdbError) || error.status !== null) {
          throw error;
        }
      }
    }
    return using({ endpoints: `http://${address}`, token }, ask);
  }
}

type Ask<Result> = (client: RaftdbClient) => Promise<Result>;

async function using<Result>(options: ClientOptions, ask: Ask<Result>): Promise<Result> {
  const client = new RaftdbClient({ ...options, timeoutMs: requestTimeoutMs });
  try {
    return await ask(client);
  } finally {
    await client.close();
  }
}

function hasLeader({ members }: ClusterState): boolean {
  return members.some(({ healthy }) => healthy === true);
}
