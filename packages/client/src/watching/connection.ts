import type { WatchLine } from '../../../../src/shared/protocol/answers.js';
import { heartbeatParameter } from '../../../../src/shared/protocol/failover.js';
import type { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import { clusterIdHeader } from '../requests/call.js';
import type { Namespace } from '../namespace.js';
import type { Requester } from '../requests/requester.js';
import type { ResponseStream } from '../requests/response-stream.js';
import { isInterruption, isWrongSite } from '../requests/verdict.js';
import { parseWithBytes } from '../values/wire-form.js';

/** For a response that announces no heartbeats, as behind a proxy that drops headers. A node sends something every 15 seconds. */
export const silenceMsMax = 40_000;

const headers = { accept: `application/x-ndjson; ${heartbeatParameter}` };

/** What a watch needs of its client. */
export interface WatchClient {
  readonly requester: Requester;
  readonly keyNames: Namespace;
}

/** What a watch runs in. */
export interface WatchContext extends WatchClient {
  readonly scope: Scope;
  readonly loop: BackgroundLoop;
}

/** One response to `GET /watch`. */
export class WatchConnection<Value> {
  /** Whether the node has announced the end of the response, as it does when it shuts down. */
  isClosedByNode = false;

  private constructor(
    private readonly requester: Requester,
    private readonly stream: ResponseStream,
  ) {}

  static async open<Value>({ requester, scope }: WatchContext, path: string): Promise<WatchConnection<Value>> {
    const call = { kind: 'watch', method: 'GET', path, headers, signal: scope.signal } as const;
    return new WatchConnection(requester, await requester.open(call, silenceMsMax));
  }

  /** Null if a proxy has dropped the header. */
  get clusterId(): string | null {
    return this.stream.response.header(clusterIdHeader);
  }

  /** The revision of the store when the watch was opened. 0 if a proxy has dropped the header. */
  get revision(): number {
    return Number(this.stream.response.header('raftdb-revision'));
  }

  close(): void {
    this.stream.close();
  }

  /** Ends only with an error, because a watch has no end. */
  async *lines(): AsyncGenerator<WatchLine<Value>, never> {
    let cause = 'the response has ended';
    for await (const text of this.stream.lines()) {
      const line = text === '' ? null : this.parse(text);
      if (line?.event === 'end') {
        this.isClosedByNode = true;
        this.stream.leaveNode();
        cause = `the node closed the watch (${line.reason})`;
      } else if (line !== null) {
        yield line;
      }
    }
    throw this.stream.errorOf({ kind: 'network', thrown: new Error(cause), isAborted: false });
  }

  private parse(text: string): WatchLine<Value> {
    try {
      return parseWithBytes(text, this.requester.format) as WatchLine<Value>;
    } catch (thrown) {
      throw this.stream.errorOf({ kind: 'body', text, thrown });
    }
  }
}

/**
 * The events of one connection after another, until the scope ends or an error is final.
 *
 * @param connect - Yields the events of one connection. It returns to be called again without an error.
 * @throws The reason of the scope; a refusal of the store.
 */
export async function* reconnecting<Event>(
  { requester, scope, loop }: WatchContext,
  connect: () => AsyncIterable<Event>,
): AsyncGenerator<Event, never> {
  for (;;) {
    try {
      for await (const event of connect()) {
        loop.succeed();
        yield event;
      }
      await loop.backOff(scope);
    } catch (error) {
      const isFinal = !isInterruption(error) || (isWrongSite(error) && !requester.hasReachedNode);
      await loop.recover(error, scope, { isFinal });
    }
  }
}

/** Whether two responses are known to come from different clusters. */
export function isOtherCluster(before: string | null, now: string | null): boolean {
  return before !== null && now !== null && before !== now;
}
