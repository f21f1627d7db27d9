import { heartbeatHeader, heartbeatParameter } from '../../../../src/shared/protocol/failover.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { clusterIdHeader } from '../requests/call.js';
import type { ResponseStream } from '../requests/response-stream.js';
import { isInterruption, isLocalShutdown } from '../requests/verdict.js';
import { isOtherCluster, reconnecting, silenceMsMax } from '../watching/connection.js';
import type { WatchClient } from '../watching/connection.js';
import { jsonLineOf, numberIn, piecesOf, serverSentOf } from './event-pieces.js';
import type { EventPiece } from './event-pieces.js';
import type { Exchange, ForwardedResponse } from './exchange.js';
import { PartialRevision } from './partial-revision.js';

/** No store has this revision, so a node responds to it with `gone`. */
const nowhere = String(Number.MAX_SAFE_INTEGER);

/**
 * One stream for the caller, made of as many connections to nodes as it takes. It reads server-sent events at the caller's pace, and
 * passes their data on as it is.
 */
export class ResumingWatch {
  private readonly accept: string;
  /** Of the first connection that has delivered an event. */
  private headers: ForwardedResponse['headers'] | null = null;
  /** The last `id` that the caller has got. */
  private cursor: string | null = null;
  private clusterId: string | null = null;
  private isOtherCluster = false;
  private readonly part = new PartialRevision();
  /** The revision of the initial keys, which the next node must repeat until the caller has them all. */
  private initialRevision: string | null = null;
  /** The fence of the latest holder that the caller has got; 0: nobody. Each connection begins with the current one. */
  private fence: number | null = null;

  /** @param scope - Its reason becomes that of the event `end`. */
  constructor(
    private readonly exchange: Exchange,
    private readonly client: WatchClient,
    private readonly scope: Scope,
  ) {
    const { accept } = exchange.request.headers;
    this.accept = typeof accept === 'string' ? accept.toLowerCase().replace(/[\s"]/g, '') : '';
  }

  /** Resolves with the first event. That names a revision, without which a second connection could miss changes. */
  async open(): Promise<ForwardedResponse> {
    let stream: ResponseStream;
    try {
      stream = await this.connect();
    } catch (error) {
      return this.transientEnd(error);
    }
    const chunks = this.chunks(stream);
    const first = await chunks.next();
    return { status: 200, headers: this.headers ?? {}, body: joined(first.value ?? new Uint8Array(), chunks) };
  }

  private get isLines(): boolean {
    return this.accept.includes('application/x-ndjson');
  }

  private get isEventSource(): boolean {
    return !this.isLines && this.accept.includes('text/event-stream');
  }

  /** An `EventSource` would give up for good at an error status, so it gets the event `end` with its own cursor. @throws Other errors. */
  private transientEnd(error: unknown): ForwardedResponse {
    if (!this.isEventSource || !(isInterruption(error) || isLocalShutdown(error))) {
      throw error;
    }
    const { call, target } = this.exchange;
    const revision = Number(call.headers['last-event-id'] ?? target.only('since')) || 0;
    const { code } = error as RaftdbError;
    const reason = hasCode(error, 'UNREACHABLE', 'UNEXPECTED_ANSWER') ? 'NO_LEADER' : code;
    return {
      status: 200,
      headers: { 'content-type': 'text/event-stream; charset=utf-8' },
      body: this.endEvent(revision, reason),
    };
  }

  private async *chunks(first: ResponseStream): AsyncGenerator<Uint8Array, undefined> {
    const { client, scope } = this;
    const loop = client.requester.lifecycle.startLoop(scope, { kind: 'watch', name: this.exchange.target.query });
    const opened = [first];
    try {
      yield* reconnecting({ ...client, scope, loop }, () => this.follow(opened.pop() ?? null));
    } catch (error) {
      if (this.headers === null || this.part.isWithinEvent || !(error instanceof RaftdbError)) {
        throw error;
      }
      yield this.endEvent(Number(this.cursor ?? 0), error.code);
    }
  }

  /** What one connection adds to the stream. */
  private async *follow(opened: ResponseStream | null): AsyncGenerator<Uint8Array, void> {
    const stream = opened ?? (await this.connect());
    if (!this.continuesCluster(stream)) {
      stream.close();
      return;
    }
    this.part.rewind();
    let isRepeated = false;
    for await (const piece of piecesOf(stream)) {
      isRepeated = piece.isFirst ? this.isRepeated(piece) : isRepeated;
      const bytes = isRepeated ? null : this.pass(piece, stream);
      if (bytes !== null && bytes.length > 0) {
        yield bytes;
      }
    }
  }

  /** Each connection begins with its cursor, or with the holder of the lock. */
  private isRepeated(first: EventPiece): boolean {
    return this.part.isEmpty ? first.name === 'holder' && fenceIn(first) === this.fence : first.name === 'progress';
  }

  /** @returns What the caller does not have of the piece yet. @throws RaftdbError if the stream cannot continue with it. */
  private pass(piece: EventPiece, stream: ResponseStream): Uint8Array {
    const { name, id, isFirst, isLast } = piece;
    if (this.headers === null) {
      this.headers = this.headersOf(stream);
      this.initialRevision = name === 'change' && !this.exchange.hasOwnCursor ? numberIn(piece, 'revision') : null;
    }
    if (name === 'gone') {
      this.part.abandon();
    }
    const bytes = this.part.add(this.format(piece), isLast && id !== null);
    this.fence = name === 'holder' && isFirst ? fenceIn(piece) : this.fence;
    this.cursor = (isLast ? id : null) ?? this.cursor;
    this.isOtherCluster = false;
    return bytes;
  }

  /** Only an `EventSource` gets lost history as an event. But it gets transient errors as events too, which the retries would not see. */
  private async connect(initialRevision = this.initialRevision): Promise<ResponseStream> {
    const { requester, call, target } = this.exchange;
    const cursor = this.isOtherCluster ? nowhere : this.cursor;
    const revision = cursor === null ? initialRevision : null;
    const path = revision === null ? call.path : target.with('revision', revision).text;
    const open = (type: string): Promise<ResponseStream> => {
      const headers = {
        ...call.headers,
        ...(cursor !== null && { 'last-event-id': cursor }),
        accept: `${type}; ${heartbeatParameter}`,
      };
      return requester.open({ ...call, kind: 'watch', path, headers, signal: this.scope }, silenceMsMax);
    };
    try {
      return await open('*/*');
    } catch (error) {
      // A rebuilt cluster may lack that revision, and a node of 0.8.0 the parameter. Its present keys may still be the same.
      if (revision !== null && hasCode(error, 'INVALID_PARAMETER')) {
        return this.connect(null);
      }
      // A cursor that is ahead of the store is an invalid parameter.
      if (hasCode(error, 'REVISION_GONE', 'INVALID_PARAMETER') && (this.headers !== null || this.isEventSource)) {
        return open('text/event-stream');
      }
      throw error;
    }
  }

  /** False if the connection has resumed at a revision of another cluster. */
  private continuesCluster({ response }: ResponseStream): boolean {
    const clusterId = response.header(clusterIdHeader);
    const isOther = this.headers !== null && isOtherCluster(this.clusterId, clusterId);
    this.clusterId = clusterId ?? this.clusterId;
    if (isOther) {
      this.isOtherCluster = true;
      this.fence = null;
    }
    return !isOther;
  }

  private endEvent(revision: number, reason: string): Uint8Array {
    const data = JSON.stringify({ revision, reason });
    return this.format({ name: 'end', id: null, data, isFirst: true, isLast: true });
  }

  private format(piece: EventPiece): Buffer {
    return Buffer.from(this.isLines ? jsonLineOf(piece) : serverSentOf(piece), 'latin1');
  }

  private headersOf({ response }: ResponseStream): ForwardedResponse['headers'] {
    const heartbeatMs = this.accept.includes(`;${heartbeatParameter}`) ? response.header(heartbeatHeader) : null;
    return {
      ...this.exchange.headersOf(response),
      ...(this.isLines && { 'content-type': 'application/x-ndjson' }),
      ...(heartbeatMs !== null && { [heartbeatHeader]: heartbeatMs }),
      connection: 'close',
    };
  }
}

function fenceIn(holder: EventPiece): number {
  return Number(numberIn(holder, 'fence'));
}

async function* joined(first: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  yield first;
  yield* rest;
}
