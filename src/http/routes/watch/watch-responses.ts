import { heartbeatHeader } from '../../../shared/protocol/failover.js';
import type { EventSink } from '../../../services/watch/hub/reader.js';
import { watchTickMs } from '../../../services/watch/watch.service.js';
import type { AdmittedWatch } from '../../../services/watch/watch.service.js';
import { HttpResponse, ResumableResponse } from '../../index.js';
import type { HeaderList } from '../../index.js';
import { HolderEvents } from './holder-events.js';
import { LongPoll } from './long-poll.js';
import { StreamSink } from './stream-sink.js';
import type { WatchOptions } from './watch-options.js';

/** Proxies must neither keep events back nor store them. */
const streamHeaders: HeaderList = ['cache-control', 'no-store', 'x-accel-buffering', 'no'];

/** A response that stays open and carries the events. */
export function streamResponse(watch: AdmittedWatch, options: WatchOptions, headers: HeaderList): HttpResponse {
  const { hub, begin } = watch;
  const { subscription, form, hasHeartbeats } = options;
  const type = form === 'sse' ? 'text/event-stream; charset=utf-8' : 'application/x-ndjson';
  const echo = hasHeartbeats ? [heartbeatHeader, String(watchTickMs)] : [];
  return new HttpResponse(200, ['content-type', type, ...streamHeaders, ...echo, ...headers], (response) => {
    const sink = new StreamSink(response);
    const reader = sink.follow(hub, { subscription, begin }, through(watch, options, sink));
    const close = watch.onRefused(({ code }) => {
      hub.endOne(reader, code);
    });
    response.once('close', close);
    if (hasHeartbeats) {
      response.once('close', watch.onHeartbeat(sink.sendHeartbeat.bind(sink)));
    }
  });
}

/** The response to a long poll: at the first change, or after `waitMs`. */
export async function pollResponse(
  watch: AdmittedWatch,
  options: WatchOptions,
  { waitMs, headers }: { readonly waitMs: number; readonly headers: HeaderList },
): Promise<HttpResponse> {
  const poll = new LongPoll(watch.hub, {
    subscription: options.subscription,
    begin: watch.begin,
    waitMs,
    headers,
    whenGone: watch.whenGone,
    through: (sink) => through(watch, options, sink),
    onStreamed: (response) => {
      response.once(
        'close',
        watch.onRefused(() => response.destroy()),
      );
    },
  });
  const offDisconnected = watch.onDisconnected(() => {
    poll.end();
  });
  const offRefused = watch.onRefused((problem) => {
    poll.refuse(problem);
  });
  const response = await poll.response.finally(() => {
    offDisconnected();
    offRefused();
  });
  return options.lock === null && !watch.begin.withPresent
    ? new ResumableResponse(response, watch.begin.revision)
    : response;
}

/** A client that watches a lock gets its holders instead of keys. */
function through({ holders }: AdmittedWatch, { lock, form, cursor }: WatchOptions, sink: EventSink): EventSink {
  return lock === null ? sink : new HolderEvents(sink, { store: holders, lock, form, isKnown: cursor !== null });
}
