import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { eventually } from './eventually.js';

type AttributeList = readonly { readonly key: string; readonly value: object }[];

export interface ReceivedSpan<Attributes = Readonly<Record<string, unknown>>> {
  readonly name: string;
  readonly kind: number;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  /** With those of its resource. */
  readonly attributes: Attributes;
}

interface ResourceSpans {
  readonly resource: { readonly attributes: AttributeList };
  readonly scopeSpans: readonly { readonly spans: readonly ReceivedSpan<AttributeList>[] }[];
}

/** Receives OTLP over HTTP on the loopback interface. */
export class OtlpReceiver {
  readonly exports: { readonly path?: string; readonly headers: IncomingHttpHeaders; readonly body: Buffer }[] = [];
  behavior: 'accept' | 'stall' | 'reset' = 'accept';
  private readonly server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      if (this.behavior === 'accept') {
        this.exports.push({ path: request.url ?? '', headers: request.headers, body: Buffer.concat(chunks) });
        response.end();
      } else if (this.behavior === 'reset') {
        response.destroy();
      }
    });
  });

  static async start(): Promise<OtlpReceiver> {
    const receiver = new OtlpReceiver();
    await once(receiver.server.listen(0, '127.0.0.1'), 'listening');
    return receiver;
  }

  /** The variables of a program that exports to this receiver, soon and as JSON. */
  get env(): Record<string, string> {
    return {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
      OTEL_BSP_SCHEDULE_DELAY: '10',
    };
  }

  get spans(): ReceivedSpan[] {
    return this.exports
      .flatMap(({ body }) => (JSON.parse(body.toString()) as { resourceSpans: ResourceSpans[] }).resourceSpans)
      .flatMap(({ resource, scopeSpans }) =>
        scopeSpans
          .flatMap(({ spans }) => spans)
          .map((span) => ({ ...span, attributes: recordOf([...resource.attributes, ...span.attributes]) })),
      );
  }

  /** Waits for the first span that matches. */
  span(matches: (span: ReceivedSpan) => boolean): Promise<ReceivedSpan> {
    return eventually(() => this.spans.find(matches), {
      failure: () => `no span matches among ${[...new Set(this.spans.map(({ name }) => name))].join()}`,
    });
  }

  /** Waits for all ancestors. @returns The spans from the root of the trace down to this one. */
  async pathTo(span: ReceivedSpan): Promise<ReceivedSpan[]> {
    if (span.parentSpanId === undefined) {
      return [span];
    }
    const parent = await this.span(({ traceId, spanId }) => traceId === span.traceId && spanId === span.parentSpanId);
    return [...(await this.pathTo(parent)), span];
  }

  close(): void {
    this.server.close().closeAllConnections();
  }
}

function recordOf(attributes: AttributeList): Record<string, unknown> {
  return Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));
}
