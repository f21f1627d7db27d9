import { heartbeatHeader } from '../../../../src/shared/protocol/failover.js';
import type { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import type { Cancel } from '../runtime.js';
import { TimeoutError } from '../transport/transport.js';
import type { HttpAnswer } from '../transport/transport.js';
import { verdictOf } from './verdict.js';
import type { Failure } from './verdict.js';

/** A process that was paused runs its timers before it reads its sockets, so silence is confirmed after this long, in milliseconds. */
const recheckMs = 50;

/** A response with heartbeats is given up after missing this many. */
const missedHeartbeatsMax = 5;

export interface StreamOptions {
  readonly endpoint: URL;
  /** How long the node may be silent while the caller waits for the next item, unless it sends heartbeats. */
  readonly silenceMs: number;
  /** Makes the client use another node from now on. */
  readonly leaveNode: () => void;
}

/**
 * A response that is read as it arrives, once. Its iterators deliver nothing after the scope has ended, and end the scope when the caller
 * leaves the loop. They throw the reason of the scope, or `UNREACHABLE` if the connection breaks or falls silent.
 */
export class ResponseStream {
  private readonly silenceMs: number;
  private isSilent = false;
  private cancelTimer: Cancel | undefined;

  /** @param scope - Its signal ends the request. */
  constructor(
    private readonly scope: Scope,
    readonly response: HttpAnswer,
    private readonly options: StreamOptions,
  ) {
    this.silenceMs = Number(response.header(heartbeatHeader)) * missedHeartbeatsMax || options.silenceMs;
  }

  lines(): AsyncGenerator<string, void> {
    // Over a slow link, one line can take longer than the node may be silent.
    return this.read(this.response.lines(this.restartTimer.bind(this)));
  }

  bytes(): AsyncGenerator<Uint8Array, void> {
    return this.read(this.response.bytes());
  }

  /** Disconnects, also if nothing was read. */
  close(): void {
    this.scope.end();
  }

  leaveNode(): void {
    this.options.leaveNode();
  }

  /** The error for a fault of this response. */
  errorOf(failure: Failure): RaftdbError {
    return verdictOf(failure, { origin: this.options.endpoint.origin, canTakeEffect: false }).error;
  }

  private async *read<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item, void> {
    const { scope } = this;
    this.restartTimer();
    try {
      scope.throwIfAborted();
      for await (const item of items) {
        this.cancelTimer?.();
        scope.throwIfAborted();
        yield item;
        this.restartTimer();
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

  private restartTimer(): void {
    const { scope, silenceMs } = this;
    const end = (): void => {
      this.isSilent = true;
      this.leaveNode();
      scope.end(new TimeoutError(`the response was silent for ${Math.round(silenceMs)} ms`));
    };
    this.cancelTimer?.();
    this.cancelTimer = scope.setTimer(() => {
      this.cancelTimer = scope.setTimer(end, recheckMs);
    }, silenceMs);
  }
}
