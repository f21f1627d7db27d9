import { connect } from 'node:net';

/** The header by which a server says that it closes the connection, in either spelling. */
const CLOSES = 'onnection: close\r\n';

/** What came back on a connection until it was closed. */
export interface RawExchange {
  readonly text: string;
  /** Status of the first answer, 0 where there was none. */
  readonly status: number;
  /** Body of the first answer. */
  readonly body: string;
}

/**
 * Sends bytes as they are on a connection of its own and waits until the server closes it. Says that nothing more follows once
 * the last answer is whole, since a server waits some seconds for the rest of a body that it refused.
 */
export async function exchange(port: number, ...parts: readonly (string | Uint8Array)[]): Promise<RawExchange> {
  const chunks: Buffer[] = [];
  let isLast = false;
  await new Promise<void>((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => {
      parts.forEach((part) => socket.write(part));
    });
    socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      isLast ||= chunk.includes(CLOSES);
      if (isLast && endsWithLastAnswer(Buffer.concat(chunks).toString('latin1'))) {
        socket.end();
      }
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // The server may close while bytes are still on their way to it.
      if (error.code !== 'ECONNRESET' && error.code !== 'EPIPE') {
        reject(error);
      }
    });
    socket.on('close', () => {
      resolve();
    });
  });
  const text = Buffer.concat(chunks).toString('utf8');
  const [head = '', ...rest] = text.split('\r\n\r\n');
  return { text, status: Number(/^HTTP\/1\.1 (\d{3})/.exec(head)?.[1] ?? 0), body: rest.join('\r\n\r\n') };
}

/** Whether the last answer is whole and says that the server closes the connection. */
function endsWithLastAnswer(text: string): boolean {
  const closeAt = text.lastIndexOf(CLOSES);
  const bodyAt = text.indexOf('\r\n\r\n', closeAt) + 4;
  const head = text.slice(text.lastIndexOf('HTTP/1.1 ', closeAt), bodyAt);
  const length = /\r\ncontent-length: (\d+)/i.exec(head)?.[1];
  return length !== undefined && text.length === bodyAt + Number(length);
}
