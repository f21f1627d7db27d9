import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { patienceMs } from '../../../support/eventually.js';

export interface WireResponse {
  readonly status: number;
  /** In Latin-1. Of an endless response, only the first line. */
  readonly body: string;
  readonly isJson: boolean;
  /** Whether no other response can follow on the connection. */
  readonly isLast: boolean;
}

/** A client's connection that sends exactly the bytes that it is given, and parses the responses. */
export class Wire {
  private received = '';
  private isEnded = false;
  private onChange: () => void = () => undefined;

  private constructor(private readonly socket: Socket) {
    const end = (): void => {
      this.isEnded = true;
      this.onChange();
    };
    socket.setTimeout(patienceMs, end).on('end', end).on('error', end);
    socket.on('data', (piece: Buffer) => {
      this.received += piece.toString('latin1');
      this.onChange();
    });
  }

  static async open(port: number): Promise<Wire> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await once(socket, 'connect');
    return new Wire(socket);
  }

  /**
   * Sends each piece in a turn of the event loop of its own. Loopback delivers at once, so a server in this process reads
   * them one by one.
   */
  async send(...pieces: readonly Uint8Array[]): Promise<void> {
    for (const piece of pieces) {
      this.socket.write(piece);
      await new Promise(setImmediate);
    }
  }

  close(): void {
    this.socket.destroy();
  }

  /** Waits for a response, and takes it if it is `100 Continue`. @returns Whether it is. */
  async takeContinue(): Promise<boolean> {
    await this.until(() => this.received.includes('\r\n'));
    const isContinue = this.received.startsWith('HTTP/1.1 100 ');
    if (isContinue) {
      await this.takeThrough('\r\n\r\n');
    }
    return isContinue;
  }

  /** Takes the next response, even an interim one. @throws If the connection ends or falls silent before it is whole. */
  async takeResponse(method: string): Promise<WireResponse> {
    const head = (await this.takeThrough('\r\n\r\n')).toLowerCase();
    const status = Number(/^http\/1\.1 (\d{3}) /.exec(head)?.[1]);
    const hasBody = method !== 'HEAD' && ![100, 204, 304].includes(status);
    const isEndless = head.includes('content-type: application/x-ndjson');
    return {
      status,
      body: hasBody ? await this.takeBody(head, isEndless) : '',
      isJson: hasBody && /content-type: .*json/.test(head),
      isLast: isEndless || head.includes('connection: close'),
    };
  }

  private async takeBody(head: string, isEndless: boolean): Promise<string> {
    const isChunked = head.includes('transfer-encoding: chunked');
    if (isEndless) {
      await this.takeThrough(isChunked ? '\r\n' : '');
      return this.takeThrough('\n');
    }
    if (isChunked) {
      return this.takeChunks();
    }
    const length = /content-length: (\d+)/.exec(head)?.[1];
    if (length === undefined) {
      await this.until(() => this.isEnded);
    }
    return this.take(Number(length ?? this.received.length));
  }

  private async takeChunks(): Promise<string> {
    const length = Number.parseInt(await this.takeThrough('\r\n'), 16);
    const chunk = (await this.take(length + 2)).slice(0, length);
    return length === 0 ? '' : chunk + (await this.takeChunks());
  }

  private async takeThrough(end: string): Promise<string> {
    await this.until(() => this.received.includes(end));
    return this.take(this.received.indexOf(end) + end.length);
  }

  private async take(length: number): Promise<string> {
    await this.until(() => this.received.length >= length);
    const taken = this.received.slice(0, length);
    this.received = this.received.slice(length);
    return taken;
  }

  private async until(holds: () => boolean): Promise<void> {
    while (!holds()) {
      if (this.isEnded) {
        throw new Error(`the response ends after ${JSON.stringify(this.received.slice(0, 200))}`);
      }
      await new Promise<void>((resolve) => {
        this.onChange = resolve;
      });
    }
  }
}
