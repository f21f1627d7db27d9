import type { Scope } from '../../lifetime/scope.js';
import type { Signal } from '../../lifetime/signals.js';
import { messageOf } from '../../message-of.js';
import { NotSentError } from '../../transport/transport.js';

/** A token is read again at the first request after this time, and after a node has refused it. */
const rereadMs = 5000;

/** While there is a token, requests wait this long for the next one. A slow provider must not delay the renewal of a lock. */
const courtesyMs = 250;

/** What raftctl's provider gives until its file is filled. Requests then have no credentials. */
export const noToken = '(none)';

/** Gives the current token. */
export type TokenProvider = () => string | Promise<string>;

/** A token that changes. Concurrent requests share one call of its provider. */
export class TokenSource {
  /** Null before the first one, and after a node has refused it. */
  private token: string | null = null;
  private reading: Promise<void> | null = null;
  private startedMs = -Infinity;
  private failure = '';
  /** A read from before the latest refusal may give the refused token, although there is a newer one. */
  private refusals = 0;

  constructor(
    private readonly scope: Scope,
    private readonly provider: TokenProvider,
  ) {}

  /** @throws NotSentError if there is none within `limitMs`. */
  async current(limitMs: number, signal: Signal | undefined): Promise<string> {
    const nowMs = this.scope.runtime.nowMs();
    if (nowMs - this.startedMs >= rereadMs || (this.token === null && this.reading === null)) {
      this.read(nowMs);
    }
    const waitMs = this.token === null ? limitMs : Math.min(limitMs, this.startedMs + courtesyMs - nowMs);
    if (this.reading !== null && waitMs > 0) {
      await this.scope.settlesWithin(this.reading, waitMs, signal).catch(() => undefined);
    }
    if (this.token === null) {
      throw new NotSentError(new Error(`the client cannot get its token (${this.failure})`));
    }
    return this.token;
  }

  /** Takes note of a 401. @returns False if the provider still gives the same token, which makes the refusal final. */
  async isReplaced(refused: string, limitMs: number, signal: Signal | undefined): Promise<boolean> {
    if (this.token === refused) {
      this.token = null;
      this.reading = null;
      this.refusals += 1;
    }
    return (await this.current(limitMs, signal).catch(() => null)) !== refused;
  }

  private read(nowMs: number): void {
    const { refusals } = this;
    this.startedMs = nowMs;
    this.failure = 'its tokenFile has not responded, or its function has not returned';
    const reading = Promise.resolve()
      .then(this.provider)
      .then((token: unknown) => {
        if (typeof token !== 'string' || !/^[!-~]+$/.test(token.trim())) {
          throw new Error('a token must be one line of text without spaces');
        }
        this.token = refusals === this.refusals ? token.trim() : this.token;
      })
      .catch((error: unknown) => {
        this.failure = messageOf(error);
      })
      .finally(() => {
        this.reading = this.reading === reading ? null : this.reading;
      });
    this.reading = reading;
  }
}
