import { ExportResultCode, getNumberFromEnv } from '@opentelemetry/core';
import { BatchSpanProcessor } from '@opentelemetry/sdk-trace';
import type { ReadableSpan, SpanExporter, SpanProcessor } from '@opentelemetry/sdk-trace';
import { withoutCredentials } from '../../../shared/io/proxy-options.js';
import { takeRejection } from './sdk-warnings.js';
import type { Rejection } from './sdk-warnings.js';

/** The default of the specification. */
const QUEUED_SPANS_MAX = 2048;

export interface ExportListener {
  onExported(spans: number): void;
  onDropped(spans: number, reason: string): void;
}

/** The SDK's batch processor, with a count of the spans that it exports and drops. */
export class ExportQueue implements SpanProcessor {
  private readonly batches: BatchSpanProcessor;
  private readonly queuedMax: number;
  private queued = 0;

  constructor(
    exporter: SpanExporter,
    private readonly listener: ExportListener,
  ) {
    const size = getNumberFromEnv('OTEL_BSP_MAX_QUEUE_SIZE') ?? 0;
    this.queuedMax = Number.isInteger(size) && size > 0 ? size : QUEUED_SPANS_MAX;
    const counting: SpanExporter = {
      export: (spans, done) => {
        this.queued -= spans.length;
        exporter.export(spans, ({ code, error }) => {
          if (code === ExportResultCode.SUCCESS) {
            this.countDelivered(spans.length, takeRejection());
          } else {
            listener.onDropped(spans.length, reasonOf(error));
          }
          // The processor would only report a failure once more.
          done({ code: ExportResultCode.SUCCESS });
        });
      },
      shutdown: () => exporter.shutdown(),
    };
    // With empty batches the processor would spin and block the node.
    const maxExportBatchSize = Math.max(
      1,
      getNumberFromEnv('OTEL_BSP_MAX_EXPORT_BATCH_SIZE') ?? Math.min(512, this.queuedMax),
    );
    this.batches = new BatchSpanProcessor({
      exporter: counting,
      maxQueueSize: this.queuedMax,
      maxExportBatchSize,
      scheduledDelayMillis: getNumberFromEnv('OTEL_BSP_SCHEDULE_DELAY'),
      exportTimeoutMillis: getNumberFromEnv('OTEL_BSP_EXPORT_TIMEOUT'),
    });
  }

  onStart(): void {
    // Only ended spans are queued.
  }

  onEnd(span: ReadableSpan): void {
    if (this.queued >= this.queuedMax) {
      this.listener.onDropped(1, 'the queue is full');
      return;
    }
    this.queued += 1;
    this.batches.onEnd(span);
  }

  forceFlush(): Promise<void> {
    return this.batches.forceFlush();
  }

  shutdown(): Promise<void> {
    return this.batches.shutdown();
  }

  private countDelivered(spans: number, rejection: Rejection | null): void {
    const rejected = Math.min(spans, rejection?.rejectedSpans ?? 0);
    this.listener.onExported(spans - rejected);
    if (rejection !== null) {
      this.listener.onDropped(rejected, `the receiver rejected them (${rejection.errorMessage || 'no reason given'})`);
    }
  }
}

/** The error of a host with several addresses has a code but no message. */
function reasonOf(error: NodeJS.ErrnoException | undefined): string {
  return error?.message === '' ? String(error.code) : withoutCredentials(error?.message ?? 'the export failed');
}
