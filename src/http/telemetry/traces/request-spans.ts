import { ROOT_CONTEXT, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import type { Context, Span, Tracer, TracerProvider } from '@opentelemetry/api';
import { programVersion } from '../../../platform/config/reading/program-version.js';
import type { Stage } from '../../../services/context/timeline.js';
import type { RequestOutcome, RequestTrace } from '../request-record.js';

/** A restore makes thousands of writes in one request. */
const STAGE_SPANS_MAX = 32;

/** Every request has these stages, so they get a span only if they took a millisecond. */
const commonStages: readonly Stage[] = ['receive', 'handle', 'send'];

/** Makes a span for each sampled request, with a child for each stage. */
export class RequestSpans {
  readonly tracer: Tracer;

  constructor(
    provider: TracerProvider,
    readonly nodeId: string,
  ) {
    this.tracer = provider.getTracer('raftdb', programVersion);
  }

  /** @returns Null if the request is not sampled. Most are not, so attributes are left to the end. */
  begin(method: string, parent: Context, kind = SpanKind.SERVER): RequestTrace | null {
    const startTime = Date.now();
    const span = this.tracer.startSpan(method, { kind, startTime }, parent);
    return span.isRecording() ? new SampledRequest(this, span, startTime) : null;
  }
}

class SampledRequest implements RequestTrace {
  private readonly stages: { readonly stage: Stage; readonly fromMs: number; readonly untilMs: number }[] = [];

  /** @param startTime - Milliseconds since 1970. */
  constructor(
    private readonly source: RequestSpans,
    private readonly span: Span,
    private readonly startTime: number,
  ) {}

  get traceId(): string {
    return this.span.spanContext().traceId;
  }

  /** Called within the Raft loop, where no code of the SDK may run. */
  addStage(stage: Stage, fromMs: number, untilMs: number): void {
    if (this.stages.length < STAGE_SPANS_MAX && (untilMs - fromMs >= 1 || !commonStages.includes(stage))) {
      this.stages.push({ stage, fromMs, untilMs });
    }
  }

  end({ id, method, route, scheme, status, code, tokenName, address }: RequestOutcome, durationMs: number): void {
    const { source, span, startTime } = this;
    const parent = trace.setSpan(ROOT_CONTEXT, span);
    for (const { stage, fromMs, untilMs } of this.stages) {
      source.tracer.startSpan(`raftdb.${stage}`, { startTime: startTime + fromMs }, parent).end(startTime + untilMs);
    }
    // The conventions' `url.path` and `url.query` are left out: they have keys, and may have secrets.
    span.updateName([method, route].join(' ').trim()).setAttributes({
      'http.request.method': method ?? undefined,
      'http.route': route ?? undefined,
      'http.response.status_code': status,
      'url.scheme': scheme,
      'client.address': address ?? undefined,
      'raftdb.node.id': source.nodeId,
      'raftdb.request.id': id,
      'raftdb.error.code': code ?? undefined,
      'raftdb.token.name': tokenName ?? undefined,
    });
    if (status >= 500) {
      span.setAttribute('error.type', code ?? String(status)).setStatus({ code: SpanStatusCode.ERROR });
    }
    span.end(startTime + durationMs);
  }
}
