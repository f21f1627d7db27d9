import { RequestRecord } from './request-record.js';
import type { RequestHeaders, RequestOutcome, RequestTracer } from './request-record.js';
import type { RequestLog } from './request-log.js';

/** W3C Trace Context §3.2. Only versions after 00 may have further fields. */
const TRACEPARENT = /^(?!ff|00.{54})[\da-f]{2}-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}(?:-|$)/;

/** The request log and the traces of one node. At least one of them is on. */
export class Telemetry {
  constructor(
    private readonly log: RequestLog | null,
    private readonly tracer: RequestTracer | null,
    private readonly closeTimeoutMs: number,
  ) {}

  /**
   * @param isProbe - It starts no trace, though it continues one.
   * @returns Null if the request is neither logged nor traced.
   */
  begin(method: string, headers: RequestHeaders, isProbe: boolean): RequestRecord | null {
    const trace = isProbe && headers.traceparent === undefined ? null : (this.tracer?.begin(method, headers) ?? null);
    if (trace !== null) {
      return new RequestRecord(trace.traceId, trace);
    }
    return this.log === null ? null : new RequestRecord(traceIdOf(headers), null);
  }

  end(record: RequestRecord, outcome: RequestOutcome): void {
    record.end(outcome);
    this.log?.record(record, outcome);
  }

  /** Logs the refusal of bytes that never became a request. */
  recordUnparsed(outcome: RequestOutcome): void {
    this.end(new RequestRecord(null, null), outcome);
  }

  /** Delivers the remaining lines and spans, but gives up on a reader or receiver that stalls. */
  async close(): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => (timer = setTimeout(resolve, this.closeTimeoutMs)));
    await Promise.race([Promise.all([this.log?.close(), this.tracer?.close()]), timeout]);
    clearTimeout(timer);
  }
}

/** The log has the caller's trace id even where the SDK is not loaded. */
function traceIdOf({ traceparent }: RequestHeaders): string | null {
  return typeof traceparent === 'string' && TRACEPARENT.test(traceparent) ? traceparent.slice(3, 35) : null;
}
