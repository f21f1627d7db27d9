import type { Holder } from '../../../../src/shared/protocol/answers.js';
import { heartbeatHeader, heartbeatParameter } from '../../../../src/shared/protocol/failover.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { clusterIdHeader } from '../requests/call.js';
import type { ResponseStream } from '../requests/response-stream.js';
import { isInterruption, isLocalShutdown, objectIn } from '../requests/verdict.js';
import { isOtherCluster, reconnecting, silenceMsMax } from '../watching/connection.js';
import type { WatchClient } from '../watching/connection.js';
import type { Exchange, ForwardedResponse } from './exchange.js';

/** The events of a revision are held back until it is complete, up to this many characters. */
const heldLengthMax = 16 * 1024 * 1024;

/** No store has this revision, so a node responds to it with `gone`. */
const nowhere = String(Number.MAX_SAFE_INTEGER);

/** A server-sent event. */
interface NodeEvent {
  readonly name: string;
  /** Null if further events belong to it. */
  readonly id: string | null;
  /** A JSON object on one line, with at least the member `revision`. */
  readonly data: string;
}

/**
 * One stream for the caller, made of as many connections to nodes as it takes. It reads server-sent events, and passes their data on as it is.
 * A node repeats the events after the last `id` when a watch resumes, so those are held back.
 */
export class ResumingWatch {
  private readonly accept: string;
  /** Of the first connection that has delivered an event. */
  private headers: ForwardedResponse['headers'] | null = null;
  /** The last `id` that the caller has got. */
  private cursor: string | null = null;
  private clusterId: string | null = null;
  private isOtherCluster = false;
  /** Whether the caller has a part of a revision that was too large to hold back. */
  private hasPart = false;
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

  /** Resolves with the first event. That has a cursor, without which a second connection could miss changes. */
  async open(): Promise<ForwardedResponse> {
    let stream: ResponseStream;
    try {
      stream = await this.connect();
    } catch (error) {
      return this.transientEnd(error);
    }
    const chunks = this.chunks(stream);
    const first = await chunks.next();
    return { status: 200, headers: this.headers ?? {}, body: encoded(first.value ?? '', chunks) };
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
      body: new TextEncoder().encode(this.endEvent(revision, reason)),
    };
  }

  private async *chunks(first: ResponseStream): AsyncGenerator<string, undefined> {
    const { client, scope } = this;
    const loop = client.requester.lifecycle.startLoop(scope, { kind: 'watch', name: this.exchange.target.query });
    const opened = [first];
    try {
      yield* reconnecting({ ...client, scope, loop }, () => this.follow(opened.pop() ?? null));
    } catch (error) {
      if (this.headers === null || !(error instanceof RaftdbError)) {
        throw error;
      }
      yield this.endEvent(Number(this.cursor ?? 0), error.code);
    }
  }

  /** The events of one connection, a revision at a time. */
  private async *follow(opened: ResponseStream | null): AsyncGenerator<string, void> {
    if (this.hasPart) {
      throw new RaftdbError('The connection broke within a large revision.', {
        code: 'RESULT_TOO_LARGE',
        status: null,
      });
    }
    const stream = opened ?? (await this.connect());
    if (!this.continuesCluster(stream)) {
      stream.close();
      return;
    }
    let held = '';
    for await (const event of eventsOf(stream)) {
      held += this.isRepeated(event) ? '' : this.format(event);
      if (held !== '' && (event.id !== null || held.length > heldLengthMax)) {
        this.headers ??= this.headersOf(stream);
        this.cursor = event.id ?? this.cursor;
        this.hasPart = event.id === null;
        this.isOtherCluster = false;
        yield held;
        held = '';
      }
    }
  }

  /** Only an `EventSource` gets lost history as an event. But it gets transient errors as events too, which the retries would not see. */
  private async connect(): Promise<ResponseStream> {
    const { requester, call } = this.exchange;
    const cursor = this.isOtherCluster ? nowhere : this.cursor;
    const open = (type: string): Promise<ResponseStream> => {
      const headers = {
        ...call.headers,
        ...(cursor !== null && { 'last-event-id': cursor }),
        accept: `${type}; ${heartbeatParameter}`,
      };
      return requester.open({ ...call, kind: 'watch', headers, signal: this.scope }, silenceMsMax);
    };
    try {
      return await open('*/*');
    } catch (error) {
      // A cursor that is ahead of the store is an invalid parameter.
      if (hasCode(error, 'REVISION_GONE', 'INVALID_PARAMETER') && (cursor !== null || this.isEventSource)) {
        return open('text/event-stream');
      }
      throw error;
    }
  }

  /** False if the connection has resumed at a revision of another cluster. */
  private continuesCluster({ response }: ResponseStream): boolean {
    const clusterId = response.header(clusterIdHeader);
    const isOther = this.cursor !== null && isOtherCluster(this.clusterId, clusterId);
    this.clusterId = clusterId ?? this.clusterId;
    if (isOther) {
      this.isOtherCluster = true;
      this.fence = null;
    }
    return !isOther;
  }

  private isRepeated({ name, data }: NodeEvent): boolean {
    if (name !== 'holder') {
      return false;
    }
    const before = this.fence;
    const holder = objectIn(data)?.holder as Holder | null | undefined;
    this.fence = holder?.fence ?? 0;
    return this.fence === before;
  }

  private endEvent(revision: number, reason: string): string {
    return this.format({ name: 'end', id: null, data: JSON.stringify({ revision, reason }) });
  }

  private format(event: NodeEvent): string {
    return this.isLines ? jsonLineOf(event) : serverSentOf(event);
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

/** Returns when the node ends the watch. */
async function* eventsOf(stream: ResponseStream): AsyncGenerator<NodeEvent, void> {
  let id: string | null = null;
  let name = '';
  for await (const line of stream.lines()) {
    if (line.startsWith('id: ')) {
      id = line.slice('id: '.length);
    } else if (line === 'event: end') {
      stream.leaveNode();
      return;
    } else if (line.startsWith('event: ')) {
      name = line.slice('event: '.length);
    } else if (line.startsWith('data: ')) {
      yield { name, id, data: line.slice('data: '.length) };
      id = null;
    }
  }
}

/** The name becomes the first member of the data. That needs no parse, which every change of every watch would pay for. */
function jsonLineOf({ name, data }: NodeEvent): string {
  return `{"event":"${name}",${data.slice('{'.length)}\n`;
}

function serverSentOf({ name, id, data }: NodeEvent): string {
  return `${id === null ? '' : `id: ${id}\n`}event: ${name}\ndata: ${data}\n\n`;
}

async function* encoded(first: string, rest: AsyncIterable<string>): AsyncGenerator<Uint8Array, void> {
  const encoder = new TextEncoder();
  yield encoder.encode(first);
  for await (const text of rest) {
    yield encoder.encode(text);
  }
}
