import { defaultTextMapGetter, ROOT_CONTEXT } from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import {
  defaultResource,
  detectResources,
  resourceAttributesEnvDetector,
  resourceFromAttributes,
  serviceNameEnvDetector,
} from '@opentelemetry/resources';
import type { Resource } from '@opentelemetry/resources';
import { ParentBasedSampler, TraceIdRatioBasedSampler, TracerProvider } from '@opentelemetry/sdk-trace';
import { programVersion } from '../../../platform/config/reading/program-version.js';
import { oneLine } from '../../../shared/lib/one-line.js';
import { ThrottledLogger } from '../../../shared/lib/throttled-logger.js';
import type { LineLogger } from '../../../shared/lib/throttled-logger.js';
import type { Metrics } from '../../../platform/metrics/metrics.js';
import type { RequestTracer } from '../request-record.js';
import type { TraceExport } from '../trace-export.js';
import { exportAgent } from './export-agent.js';
import { ExportQueue } from './export-queue.js';
import type { ExportListener } from './export-queue.js';
import { RequestSpans } from './request-spans.js';
import { onSdkWarning } from './sdk-warnings.js';

const MESSAGE_CHARACTERS_MAX = 300;

/** Traces with an SDK of the node's own. It has no context manager, which would slow down every promise of the process. */
export function otlpTracer(
  { url, protocol, continuesTraces, sampling }: TraceExport,
  { nodeId, metrics, logger }: { readonly nodeId: string; readonly metrics: Metrics; readonly logger: LineLogger },
): RequestTracer {
  const log = new ThrottledLogger(logger, performance);
  onSdkWarning((message) => {
    logger.warn(oneLine(message, MESSAGE_CHARACTERS_MAX));
  });
  const agent = exportAgent(url, process.env);
  const exporter = new (protocol === 'http/json' ? JsonExporter : ProtobufExporter)({
    url: url.href,
    httpAgentOptions: () => agent,
  });
  const root = new TraceIdRatioBasedSampler(sampling.ratio);
  const provider = new TracerProvider({
    resource: resourceOf(nodeId),
    sampler: sampling.followsParent ? new ParentBasedSampler({ root }) : root,
    spanProcessors: [new ExportQueue(exporter, reportTo(metrics, log))],
  });
  // All variables are read. Further warnings can recur with each request.
  onSdkWarning((message) => {
    log.sometimes('warn', 'sdk', oneLine(message, MESSAGE_CHARACTERS_MAX));
  });
  const spans = new RequestSpans(provider, nodeId);
  const propagator = new W3CTraceContextPropagator();
  return {
    begin: (method, headers) =>
      spans.begin(
        method,
        continuesTraces ? propagator.extract(ROOT_CONTEXT, headers, defaultTextMapGetter) : ROOT_CONTEXT,
      ),
    close: () => provider.shutdown().catch(() => undefined),
  };
}

/** Detects only from variables: other detectors run programs or ask metadata servers. */
function resourceOf(nodeId: string): Resource {
  const service = { 'service.name': 'raftdb', 'service.version': programVersion, 'service.instance.id': nodeId };
  return defaultResource()
    .merge(resourceFromAttributes(service))
    .merge(detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] }));
}

function reportTo({ traceSpans }: Metrics, log: ThrottledLogger): ExportListener {
  traceSpans.inc({ outcome: 'exported' }, 0);
  traceSpans.inc({ outcome: 'dropped' }, 0);
  return {
    onExported: (spans) => {
      traceSpans.inc({ outcome: 'exported' }, spans);
    },
    onDropped: (spans, reason) => {
      traceSpans.inc({ outcome: 'dropped' }, spans);
      const cause = oneLine(reason, MESSAGE_CHARACTERS_MAX);
      log.sometimes('warn', 'dropped', `spans are dropped: ${cause}; check the receiver, or sample fewer requests`);
    },
  };
}
