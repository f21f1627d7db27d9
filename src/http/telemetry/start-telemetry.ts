import { Logger } from '@nestjs/common';
import type { Settings } from '../../platform/config/table/settings.js';
import type { Metrics } from '../../platform/metrics/metrics.js';
import { BatchedLines } from '../../platform/process/batched-lines.js';
import { lostLines } from '../../platform/process/stdio-errors.js';
import { RequestLog } from './request-log.js';
import type { RequestTracer } from './request-record.js';
import { Telemetry } from './telemetry.js';
import { readTraceExport } from './trace-export.js';

/** A shutdown waits at most a second for the reader of the request log, and for the export of traces. */
const CLOSE_TIMEOUT_MS_MAX = 1000;

/** Where every copy of the OpenTelemetry API keeps what a program has registered. */
const API_REGISTRY = Symbol.for('opentelemetry.js.api.1');

/**
 * @param isEmbedded - The node runs inside another program, and uses its console and its OpenTelemetry SDK.
 * @returns Null if requests are neither logged nor traced.
 */
export async function startTelemetry(
  settings: Settings,
  { metrics, isEmbedded }: { readonly metrics: Metrics; readonly isEmbedded: boolean },
): Promise<Telemetry | null> {
  metrics.onScrape(() => {
    metrics.logLinesDropped.reset();
    metrics.logLinesDropped.inc(lostLines.stdout.total + lostLines.stderr.total);
  });
  const tracer = await (isEmbedded ? tracerOfProgram(settings) : ownTracer(settings, metrics));
  const log = settings.logRequests === 'off' ? null : new RequestLog(settings, new BatchedLines(settings, isEmbedded));
  // The storage closes afterwards, within the same shutdown timeout.
  const closeTimeoutMs = Math.min(CLOSE_TIMEOUT_MS_MAX, settings.shutdownTimeoutMs / 4);
  return log === null && tracer === null ? null : new Telemetry(log, tracer, closeTimeoutMs);
}

async function tracerOfProgram({ id }: Settings): Promise<RequestTracer | null> {
  const registered = Reflect.get(globalThis, API_REGISTRY) as { readonly trace?: unknown } | undefined;
  if (registered?.trace === undefined) {
    return null;
  }
  const { guestTracer } = await import('./traces/guest-tracer.js');
  return guestTracer(id);
}

/** Wrong variables never stop a node: a platform may set them for all of its programs. */
async function ownTracer({ id }: Settings, metrics: Metrics): Promise<RequestTracer | null> {
  const logger = new Logger('Traces');
  try {
    const target = readTraceExport(process.env);
    if (target === null) {
      return null;
    }
    const { otlpTracer } = await import('./traces/otlp-tracer.js');
    const tracer = otlpTracer(target, { nodeId: id, metrics, logger });
    logger.log(`traces are exported to ${target.url.origin} as ${target.protocol}`);
    return tracer;
  } catch (error) {
    logger.warn(`traces are off: ${error instanceof Error ? error.message : String(error)}`);
    return null;
  }
}
