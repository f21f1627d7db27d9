import { Socket } from 'node:net';
import type { Endpoint } from './endpoint.js';

type Done = (error?: Error | null) => void;

/** A real `net.Socket` whose bytes go to an {@link Endpoint}. Sockets get this class after their construction, by {@link attach}. */
export class SimulatedSocket extends Socket {
  declare connecting: boolean;
  private endpoint: Endpoint;
  private wantsBytes: boolean;
  private isAtEnd: boolean;
  private totals: { read: number; written: number };
  /** Ends a write that waits for room. */
  private onWritable: Done | null;

  static attach(plain: Socket, endpoint: Endpoint): Socket {
    const socket = Object.setPrototypeOf(plain, SimulatedSocket.prototype) as SimulatedSocket;
    const totals = { read: 0, written: 0 };
    Object.assign(socket, { endpoint, totals, wantsBytes: true, isAtEnd: false, onWritable: null });
    endpoint.onReady = socket.poll.bind(socket);
    return socket;
  }

  static {
    const getters: Record<string, (socket: SimulatedSocket) => unknown> = {
      localAddress: ({ endpoint }) => endpoint.direction[0],
      remoteAddress: ({ endpoint }) => endpoint.direction[1],
      pending: ({ connecting }) => connecting,
      bytesRead: ({ totals }) => totals.read,
      bytesWritten: ({ totals }) => totals.written,
    };
    for (const [name, read] of Object.entries(getters)) {
      Object.defineProperty(this.prototype, name, {
        get(this: SimulatedSocket) {
          return read(this);
        },
      });
    }
  }

  override _read(): void {
    if (!this.wantsBytes) {
      this.wantsBytes = true;
      this.endpoint.process?.post(this.endpoint.notify);
    }
  }

  override _write(chunk: string | Buffer, encoding: BufferEncoding, done: Done): void {
    this._writev([{ chunk, encoding }], done);
  }

  override _writev(pieces: { chunk: string | Buffer; encoding: BufferEncoding }[], done: Done): void {
    if (this.connecting) {
      this.once('connect', this._writev.bind(this, pieces, done));
      return;
    }
    const bytes = Buffer.concat(
      pieces.map(({ chunk, encoding }) => (typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)),
    );
    this.totals.written += bytes.length;
    this.endpoint.write(bytes);
    if (this.endpoint.isWritable) {
      done();
    } else {
      this.onWritable = done;
    }
  }

  override _final(done: Done): void {
    if (this.connecting) {
      this.once('connect', this._final.bind(this, done));
    } else {
      this.endpoint.shutDown();
      done();
    }
  }

  override _destroy(error: Error | null, done: Done): void {
    this.connecting = false;
    this.endpoint.close();
    this.endpoint.onReady = undefined;
    this.endpoint.process?.post(() => this.emit('close', error !== null));
    done(error);
  }

  override resetAndDestroy(): this {
    this.endpoint.reset();
    return this.destroy();
  }

  /** Node's own timer would run in real time. Neither the server nor the client relies on it. */
  override setTimeout(): this {
    return this;
  }

  override ref(): this {
    this.endpoint.isReferenced = true;
    return this;
  }

  override unref(): this {
    this.endpoint.isReferenced = false;
    return this;
  }

  private poll(): void {
    const { endpoint, onWritable } = this;
    if (this.connecting && endpoint.state === 'open') {
      this.connecting = false;
      this.emit('connect');
      this.emit('ready');
    }
    if (onWritable !== null && endpoint.isWritable) {
      this.onWritable = null;
      onWritable();
    }
    if (this.wantsBytes && !this.destroyed) {
      this.receive();
    }
  }

  /** The end or the error follows the last bytes in a later turn. */
  private receive(): void {
    const { endpoint } = this;
    const { failure: code, hasEnded } = endpoint;
    const bytes = endpoint.read();
    if (bytes !== null) {
      this.totals.read += bytes.length;
      this.wantsBytes = this.push(bytes);
    } else if (hasEnded && !this.isAtEnd) {
      this.isAtEnd = true;
      this.push(null);
      this.read(0);
    } else if (code !== null) {
      const syscall = this.connecting ? 'connect' : 'read';
      this.destroy(Object.assign(new Error(`${syscall} ${code}`), { code, syscall }));
    }
    if (code !== null || hasEnded !== this.isAtEnd) {
      endpoint.process?.post(endpoint.notify);
    }
  }
}
