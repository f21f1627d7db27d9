import { context, propagation, ROOT_CONTEXT, SpanKind, trace } from '@opentelemetry/api';
import type { RequestTracer } from '../request-record.js';
import { RequestSpans } from './request-spans.js';

/** Traces with the SDK of the program that embeds the node. That program samples, exports and shuts down. */
export function guestTracer(nodeId: string): RequestTracer {
  const spans = new RequestSpans(trace.getTracerProvider(), nodeId);
  // The node's connections inherit the context in which it was started.
  const spanAtStart = trace.getActiveSpan();
  return {
    begin: (method, headers) => {
      const active = trace.getActiveSpan();
      const hasServerSpan = active !== undefined && active !== spanAtStart;
      return hasServerSpan
        ? spans.begin(method, context.active(), SpanKind.INTERNAL)
        : spans.begin(method, propagation.extract(ROOT_CONTEXT, headers));
    },
    close: () => Promise.resolve(),
  };
}
