import type { IncomingHttpHeaders } from 'node:http';
import type { HttpAnswer } from '../../../../packages/client/src/index.js';
import type { ClientModule } from '../load-client.js';

/** The received part of a response. As with a Node stream, a read returns all buffered bytes, and a failure discards them. */
export class ResponseBody {
  private buffered: Buffer[] = [];
  private outcome: Error | 'complete' | null = null;
  private wake: (() => void) | undefined;

  /** @param onLeave - Called when the reader stops, also before the end. */
  constructor(
    private readonly client: ClientModule,
    private readonly onLeave: () => void,
  ) {}

  push(bytes: Buffer): void {
    this.buffered.push(bytes);
    this.wake?.();
  }

  end(): void {
    this.outcome = 'complete';
    this.wake?.();
  }

  fail(error: Error): void {
    this.outcome = error;
    this.wake?.();
  }

  toResponse(status: number, headers: IncomingHttpHeaders): HttpAnswer {
    return {
      status,
      header: (name) => headers[name]?.toString() ?? null,
      bytes: () => this.bytes(),
      lines: () => this.client.linesOf(this.strings()),
      text: async () => {
        let text = '';
        for await (const piece of this.strings()) {
          text += piece;
        }
        return text;
      },
    };
  }

  private async *strings(): AsyncGenerator<string, void> {
    const decoder = new TextDecoder();
    for await (const bytes of this.bytes()) {
      yield decoder.decode(bytes, { stream: true });
    }
  }

  private async *bytes(): AsyncGenerator<Buffer, void> {
    try {
      while (this.outcome !== 'complete' || this.buffered.length > 0) {
        if (this.outcome instanceof Error) {
          throw this.outcome;
        }
        if (this.buffered.length > 0) {
          yield Buffer.concat(this.buffered.splice(0));
        } else {
          await new Promise<void>((resolve) => (this.wake = resolve));
        }
      }
    } finally {
      this.onLeave();
    }
  }
}
