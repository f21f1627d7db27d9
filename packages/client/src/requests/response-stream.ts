import type { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { TimeoutError } from '../transport/transport.js';
import type { HttpAnswer } from '../transport/transport.js';
import { verdictOf } from './verdict.js';
import type { Failure } from './verdict.js';

/** A process that was paused runs its timers before it reads its sockets, so silence is confirmed after this long, in milliseconds. */
const recheckMs = 50;

export interface StreamOptions {
  readonly endpoint: URL;
  /** How long the node may be silent while the caller waits for the next item, in milliseconds. */
  readonly silenceMs: number;
  /** Called when the node was silent for too long. */
  readonly onSilence: () => void;
}

/**
 * A response that is read as it arrives, once. Its iterators deliver nothing after the scope has ended, and end the scope when the caller
 * leaves the loop. They throw the reason of the scope, or `UNREACHABLE` if the connection breaks or falls silent.
 */
export class ResponseStream {
  private isSilent = false;

  /** @param scope - Its signal ends the request. */
  constructor(
    private readonly scope: Scope,
    private readonly response: HttpAnswer,
    private readonly options: StreamOptions,
  ) {}

  header(name: string): string | null {
    return this.response.header(name);
  }

  lines(): AsyncGenerator<string, void> {
    return this.read(this.response.lines());
  }

  bytes(): AsyncGenerator<Uint8Array, void> {
    return this.read(this.response.bytes());
  }

  /** Disconnects, also if nothing was read. */
  close(): void {
    this.scope.end();
  }

  /** The error for a fault of this response. */
  errorOf(failure: Failure): RaftdbError {
    return verdictOf(failure, { origin: this.options.endpoint.origin, canTakeEffect: false }).error;
  }

  private async *read<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item, void> {
    const { scope, options } = this;
    const endSilence = (): void => {
      this.isSilent = true;
      options.onSilence();
      scope.end(new TimeoutError(`the response was silent for ${Math.round(options.silenceMs)} ms`));
    };
    const recheck = (): void => {
      cancel = scope.setTimer(endSilence, recheckMs);
    };
    let cancel = scope.setTimer(recheck, options.silenceMs);
    try {
      scope.throwIfAborted();
      for await (const item of items) {
        cancel();
        scope.throwIfAborted();
        yield item;
        cancel = scope.setTimer(recheck, options.silenceMs);
      }
      scope.throwIfAborted();
    } catch (thrown) {
      if (!this.isSilent) {
        scope.throwIfAborted();
      }
      throw this.errorOf({ kind: 'network', thrown: this.isSilent ? scope.reason : thrown, isAborted: false });
    } finally {
      scope.end();
    }
  }
}
