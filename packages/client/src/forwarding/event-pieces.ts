import type { ResponseStream } from '../requests/response-stream.js';

/** An event stays in one piece up to this many bytes, so that a broken connection seldom leaves the caller with half of one. */
const wholeBytesMax = 32 * 1024;

/** A server-sent event, or a piece of a long one. */
export interface EventPiece {
  readonly name: string;
  /** Null if further events belong to it. */
  readonly id: string | null;
  /** One character for each byte. The pieces of an event make a JSON object on one line, which begins with the member `revision`. */
  readonly data: string;
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

/** Reads on only when the next piece is asked for, so its memory does not depend on the events. Returns when the node ends the watch. */
export async function* piecesOf(stream: ResponseStream): AsyncGenerator<EventPiece, void> {
  let id: string | null = null;
  let name = '';
  let isFirst = true;
  let rest = '';
  for await (const { buffer, byteOffset, length } of stream.bytes()) {
    const lines = (rest + Buffer.from(buffer, byteOffset, length).toString('latin1')).split('\n');
    const ended = lines.length - 1;
    rest = takeShortRest(lines);
    for (const [index, line] of lines.entries()) {
      if (!isFirst || line.startsWith('data: ')) {
        const isLast = index < ended;
        yield { name, id, data: isFirst ? line.slice('data: '.length) : line, isFirst, isLast };
        id = isLast ? null : id;
        isFirst = isLast;
      } else if (line.startsWith('id: ')) {
        id = line.slice('id: '.length);
      } else if (line === 'event: end') {
        stream.leaveNode();
        return;
      } else if (line.startsWith('event: ')) {
        name = line.slice('event: '.length);
      }
    }
  }
}

/** Removes the unfinished last line, unless it is long enough for a piece of its own. */
function takeShortRest(lines: string[]): string {
  return (lines.at(-1)?.length ?? 0) > wholeBytesMax ? '' : (lines.pop() ?? '');
}

/** The name becomes the first member of the data. That needs no parse, which every change of every watch would pay for. */
export function jsonLineOf({ name, data, isFirst, isLast }: EventPiece): string {
  return (isFirst ? `{"event":"${name}",${data.slice('{'.length)}` : data) + (isLast ? '\n' : '');
}

export function serverSentOf({ name, id, data, isFirst, isLast }: EventPiece): string {
  const head = `${id === null ? '' : `id: ${id}\n`}event: ${name}\ndata: `;
  return (isFirst ? head : '') + data + (isLast ? '\n\n' : '');
}

/** The first member with this name. The revision and a holder's fence come before all stored values. Null if there is none. */
export function numberIn({ data }: EventPiece, member: 'revision' | 'fence'): string | null {
  return new RegExp(`"${member}":(\\d+)`).exec(data)?.[1] ?? null;
}
