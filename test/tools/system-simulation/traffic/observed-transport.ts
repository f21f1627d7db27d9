import type { HttpAnswer, HttpRequest, Transport } from '../../../../packages/client/src/index.js';
import { requestFaults, spoil } from '../faults/request-faults.js';
import type { RequestFault } from '../faults/request-faults.js';
import type { Endpoint } from '../kernel/endpoint.js';
import type { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../world.js';
import { Exchange } from './exchange.js';
import type { ServerRequest } from './exchange.js';
import { isBatch, operationsIn } from './operations.js';
import { idHeader } from './traffic.js';

const idPattern = new RegExp(`^${idHeader}: (\\S+)`, 'm');

/** Passes each request to the client's real transport, records it, and aims faults at the connection that carries it. */
export class ObservedTransport implements Transport {
  /** Hits every new request while it is set. */
  outage: RequestFault | null = null;
  /** Delays the responses to new requests while it is set. Random faults pause, since they would excuse the loss of a lease. */
  slowness: { readonly getMs: number; readonly otherMs: number } | null = null;
  /** Called after the client has learned that a write, which may have been applied, has failed. */
  onUnclearWrite: (() => void) | undefined;
  /** Called when a batch of writes under a lock leaves. `cut` resets its connection. */
  onBatchUnderLock: ((cut: () => void) => void) | undefined;
  /** Names who refuses a request for good, if anybody does. */
  refuserOf: ((request: ServerRequest) => 'node' | 'proxy' | null) | undefined;
  private readonly real: Transport;
  private readonly exchanges: Exchange[] = [];
  private isClosed = false;

  /** @param isExposed - Whether random faults can hit a request. */
  constructor(
    private readonly world: World,
    private readonly process: SimulatedProcess,
    private readonly isExposed: (request: HttpRequest) => boolean = () => true,
  ) {
    this.real = new world.client.NodeTransport();
  }

  get endpoints(): Endpoint[] {
    return this.world.kernel.network.endpointsOf(this.process);
  }

  /** The last time at which a fault may have kept the client from renewing a lease. */
  get disturbedMs(): number {
    const hindered = this.exchanges.filter(
      ({ isDisturbed, lagMs, isTokenRefused }) => isDisturbed || lagMs > 0 || isTokenRefused,
    );
    const lastMs = hindered.reduce((ms, { endedMs }) => Math.max(ms, endedMs), -Infinity);
    return Math.min(this.world.clock.nowMs, lastMs);
  }

  /** Those that were open at that time or later. */
  exchangesSince(ms: number): Exchange[] {
    return this.exchanges.filter(({ endedMs }) => endedMs >= ms);
  }

  async send(given: HttpRequest): Promise<HttpAnswer> {
    const { kernel, report } = this.world;
    const id = `${this.process.name}#${this.exchanges.length}`;
    const request = { ...given, headers: { ...given.headers, [idHeader]: id } };
    const exchange = this.record(id, request);
    const refuser = this.refuserOf?.(exchange.request) ?? null;
    exchange.isRefusedForGood = refuser !== null;
    exchange.fault = refuser === 'proxy' ? 'proxyRefusal' : exchange.fault;
    const body = refuser === 'node' ? '{"then":"invalid"}' : request.body;
    const sent = kernel.within(this.process, () => this.real.send({ ...request, body }));
    for (const endpoint of this.endpoints.filter(({ outbound }) => outbound.onWrite === null)) {
      endpoint.outbound.onWrite = this.intercept.bind(this, endpoint);
      if (exchange.fault === 'refuseConnection') {
        endpoint.cut();
      }
    }
    const response = await this.follow(id, exchange, sent);
    const text = response.text.bind(response);
    report.trace(`${id} gets ${response.status}`);
    exchange.status = response.status;
    return Object.assign(response, { text: () => this.follow(id, exchange, text()) });
  }

  closeIdle(base: URL): void {
    this.real.closeIdle?.(base);
  }

  close(): void {
    this.isClosed = true;
    this.real.close();
  }

  /** Hits all open connections. A number delays what they receive by so many milliseconds. */
  disturb(fault: 'cut' | 'silence' | number): void {
    this.exchangesSince(Infinity).forEach((exchange) => (exchange.isHit = true));
    for (const endpoint of this.endpoints) {
      if (fault === 'cut') {
        endpoint.cut();
      } else if (fault === 'silence') {
        endpoint.peer.outbound.isSilent = true;
      } else {
        endpoint.peer.outbound.delay(fault);
      }
    }
  }

  private record(id: string, sent: HttpRequest): Exchange {
    const { world, process } = this;
    const { method, base, path, headers, body } = sent;
    const request = { method, path, headers, body: typeof body === 'string' ? body : null };
    const exchange = new Exchange(world.clock, process.name, request, this.lagOf(method));
    const fault = this.isExposed(sent) ? this.chooseFault() : null;
    exchange.fault = fault;
    exchange.isHit = fault !== null;
    this.exchanges.push(exchange);
    world.traffic.exchanges.set(id, exchange);
    world.report.trace([id, method, base.hostname + path, request.body?.slice(0, 60), fault].join(' '));
    if (this.isClosed) {
      world.report.violate('cleanup', `${process.name} sent ${method} ${path} after close()`);
    }
    if (sent.signal?.aborted !== true) {
      world.onSent(request);
    }
    return exchange;
  }

  private lagOf(method: string): number {
    return this.slowness?.[method === 'GET' ? 'getMs' : 'otherMs'] ?? 0;
  }

  private chooseFault(): RequestFault | null {
    const { dice, noise, report } = this.world;
    const fault = this.outage ?? (this.slowness === null && dice.chance(noise) ? dice.pick(requestFaults) : null);
    if (fault !== null) {
      report.count(fault);
    }
    return fault;
  }

  /** Node writes the head of a request together with its body, unless that is an upload. */
  private intercept(endpoint: Endpoint, bytes: Buffer): void {
    const { traffic } = this.world;
    const exchange = traffic.exchanges.get(idPattern.exec(bytes.toString('latin1'))?.[1] ?? '');
    if (exchange === undefined) {
      return;
    }
    const { request } = exchange;
    exchange.endpoint = endpoint;
    if ('idempotency-key' in request.headers) {
      traffic.onWrite?.(endpoint.direction[1]);
    }
    if (isBatch(request) && operationsIn(request).some(({ isUnderLock }) => isUnderLock)) {
      this.onBatchUnderLock?.(endpoint.cut.bind(endpoint));
    }
    spoil(this.world, { exchange, endpoint, bytes });
  }

  /** Keeps an exchange open until `step` has settled. */
  private async follow<Result>(id: string, exchange: Exchange, step: Promise<Result>): Promise<Result> {
    const { clock, report } = this.world;
    const { method, path } = exchange.request;
    exchange.endedMs = Infinity;
    try {
      return await step;
    } catch (error) {
      report.trace(`${id} fails: ${String(error)}`);
      const { endpoint } = exchange;
      exchange.isHit ||= endpoint?.failure !== null || endpoint.hasEnded;
      if (/^\/(key|batch)/.test(path) && method !== 'GET' && endpoint?.failure === 'ECONNRESET') {
        this.onUnclearWrite?.();
      }
      throw error;
    } finally {
      exchange.endedMs = clock.nowMs;
    }
  }
}
