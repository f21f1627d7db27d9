import { exactJson, FetchTransport, RaftdbClient } from 'raftdb-client';
import type { TokenProvider } from 'raftdb-client';

export type Credential = string | TokenProvider | null;

/** The API lies beside `/ui/`, also under the path prefix of a proxy. */
export const apiBase = new URL('..', location.href);

/** {@link apiBase} as an entry of a comma-separated list. */
export const endpoint = apiBase.href.replaceAll(',', '%2C');

/** The way to the node that served the page. It never leaves that address, so one port-forward is enough. */
export class Connection {
  readonly client: RaftdbClient;

  /** @param onRejected - Called whenever the node does not accept the token, or demands one. */
  constructor(
    private readonly token: Credential,
    private readonly onRejected: (connection: Connection) => void,
  ) {
    this.client = this.clientOver(fetchUncached);
  }

  /** Reads a response that the API cannot bound. @throws RangeError as soon as it exceeds `bytesMax`. */
  readAtMost<Body>(
    bytesMax: number,
    signal: AbortSignal,
    read: (client: RaftdbClient, signal: AbortSignal) => Promise<Body>,
  ): Promise<Body> {
    const overflow = new AbortController();
    const client = this.clientOver(async (input, init) => {
      const response = await fetchUncached(input, init);
      let bytes = 0;
      const counter = new TransformStream<Uint8Array, Uint8Array>({
        transform(chunk, controller): void {
          bytes += chunk.length;
          if (bytes > bytesMax) {
            overflow.abort(new RangeError(`The response exceeds ${bytesMax} bytes.`));
          } else {
            controller.enqueue(chunk);
          }
        },
      });
      return response.ok ? new Response(response.body?.pipeThrough(counter), response) : response;
    });
    return read(client, AbortSignal.any([signal, overflow.signal]));
  }

  private clientOver(send: typeof fetch): RaftdbClient {
    let refused: string | null = null;
    const noting: typeof fetch = async (input, init) => {
      const response = await send(input, init);
      refused = response.status === 401 ? new Headers(init?.headers).get('authorization') : refused;
      return response;
    };
    return new RaftdbClient({
      endpoints: endpoint,
      token: this.token ?? undefined,
      json: exactJson,
      timeoutMs: 10_000,
      transport: new FetchTransport(noting),
      onAttempt: ({ code }) => {
        if (code === 'UNAUTHENTICATED') {
          void this.recordRefusal(refused);
        }
      },
    });
  }

  /** A hidden tab can miss the time to renew its token. The client then repeats the request with the next one. */
  private async recordRefusal(authorization: string | null): Promise<void> {
    if (typeof this.token !== 'function' || authorization === `Bearer ${await this.token()}`) {
      this.onRejected(this);
    }
  }
}

/** A cached key would stay on disk, and after revalidation it would have the remaining TTL of the first read. */
const fetchUncached: typeof fetch = (input, init) => fetch(input, { ...init, cache: 'no-store' });
