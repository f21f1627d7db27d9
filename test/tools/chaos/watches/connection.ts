import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { abortAfter } from '../../../../src/cluster/client/abort-after.js';
import { EventReader } from '../../../support/watch/events.js';
import type { WatchedEvent } from '../../../support/watch/events.js';
import { judge } from '../workload/answers.js';
import { openRequest } from '../workload/http-request.js';
import { requestOf } from './manner.js';
import type { Manner } from './manner.js';

/** How long a node may take to begin its answer, in milliseconds. */
const headersWithinMs = 2500;
const answerWithinMs = 15_000;

export interface ConnectionPlan {
  readonly port: number;
  readonly manner: Manner;
  /** Where it goes on; null: it begins. */
  readonly cursor: number | null;
  /** Ends the connection. */
  readonly signal: AbortSignal;
  /** Told of an answer that is not as documented. */
  readonly complain: (text: string) => void;
}

/** The events of one connection, until it ends for whatever reason. A place that is gone is an event in every form. */
export async function* eventsOf(plan: ConnectionPlan): AsyncGenerator<WatchedEvent> {
  const { manner } = plan;
  const response = await open(plan);
  if (response === null) {
    return;
  }
  if (response.statusCode !== 200) {
    yield* refusalOf(plan, response);
    return;
  }
  const reader = new EventReader();
  let rest = '';
  for await (const text of textOf(response)) {
    if (manner.form === 'events' || manner.form === 'eventSource') {
      yield* reader.add(text);
      continue;
    }
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    yield* lines.flatMap(manner.form === 'lines' ? eventOfLine : eventsOfAnswer);
  }
}

/** Null: no answer began. */
async function open({ port, manner, cursor, signal }: ConnectionPlan): Promise<IncomingMessage | null> {
  const sent = openRequest(false, { port, method: 'GET', ...requestOf(manner, cursor) });
  // Whatever happens to the connection shows in the answer.
  sent.on('error', () => undefined);
  signal.addEventListener('abort', () => sent.destroy(), { once: true });
  // One answer comes when there is a change, or after its time.
  const patience = abortAfter(manner.form === 'answers' ? answerWithinMs : headersWithinMs, [signal]);
  try {
    sent.end();
    const [response] = (await once(sent, 'response', { signal: patience.signal })) as [IncomingMessage];
    return response.setEncoding('utf8');
  } catch {
    sent.destroy();
    return null;
  } finally {
    patience.stop();
  }
}

/** The text of an answer as it comes, as far as it comes. */
async function* textOf(response: IncomingMessage): AsyncGenerator<string> {
  const chunks = response[Symbol.asyncIterator]() as AsyncIterator<string>;
  const next = () => chunks.next().catch(() => ({ done: true, value: undefined }) as const);
  try {
    for (let chunk = await next(); chunk.done !== true; chunk = await next()) {
      yield chunk.value;
    }
  } finally {
    response.destroy();
  }
}

async function* refusalOf(
  { manner, complain }: ConnectionPlan,
  response: IncomingMessage,
): AsyncGenerator<WatchedEvent> {
  let text = '';
  for await (const part of textOf(response)) {
    text += part;
  }
  if (!response.complete) {
    return;
  }
  const { statusCode: status = 0, headers } = response;
  const { complaint, meaning } = judge('watch', { status, headers, text });
  if (complaint !== null) {
    complain(complaint);
  } else if (manner.form === 'eventSource') {
    complain(`an EventSource gives up for good at ${status}: ${text.slice(0, 200)}`);
  } else if (meaning === 'missing') {
    const { revision, oldest } = JSON.parse(text) as { readonly revision: number; readonly oldest: number };
    yield { event: 'gone', id: null, revision, oldest };
  }
}

type Line = Omit<WatchedEvent, 'id'>;

/** Lines have no id: whoever has all of a revision can go on after it. */
function withId(line: Line): WatchedEvent {
  return { ...line, id: line.more === true || line.event === 'end' ? null : line.revision };
}

function eventOfLine(line: string): WatchedEvent[] {
  return [withId(JSON.parse(line) as Line)];
}

/** One answer says up to where its events go. */
function eventsOfAnswer(text: string): WatchedEvent[] {
  const { revision, events } = JSON.parse(text) as { readonly revision: number; readonly events: readonly Line[] };
  return [...events.map(withId), { event: 'progress', id: revision, revision }];
}
