import { once, setMaxListeners } from 'node:events';
import { appendFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Agent, createServer } from 'node:https';
import type { Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { pick, pickWeighted, spread } from '../../../support/draw.js';
import { hostOf } from '../site/certificates.js';
import type { ClientParts } from '../workload/client.js';
import { send } from '../workload/http-request.js';
import type { HttpAnswer, HttpRequest } from '../workload/http-request.js';
import { nowMs, outageMs } from './settings.js';

/**
 * What goes wrong with one HTTP attempt, by weight.
 *
 * - `delayed`: the request, and then its response, is held back.
 * - `overtaken`: the connection breaks, and the request arrives later, usually after the client's retry.
 * - `duplicated`: it passes, and a copy reaches any node later.
 * - `unanswered`: it takes effect, and the connection breaks in place of the response.
 */
const fates = [
  [3, 'delayed'],
  [8, 'overtaken'],
  [5, 'duplicated'],
  [2, 'unanswered'],
] as const;

export const attemptFaults: readonly string[] = fates.map(([, fate]) => `${fate} attempts`);

/** How often an attempt meets one of them. Requests for locks are the ones whose order matters most. */
const faultChance = { acquire: 0.5, other: 0.15 } as const;

/** Longer than any request of a client waits, in milliseconds. */
const responseWithinMs = 60_000;

/** HTTPS proxies in front of the clients' links that deliver attempts late, twice and out of order. See `attempts.jsonl`. */
export class AttemptProxies {
  /** False: every attempt passes. */
  isFaulty = false;
  private readonly servers: Server[] = [];
  private readonly agent = new Agent({ keepAlive: true });
  private readonly closing = new AbortController();

  constructor(private readonly parts: ClientParts) {
    setMaxListeners(0, this.closing.signal);
  }

  /** Starts a proxy for each node. @returns The endpoints for this client. */
  listen(client: string): Promise<string[]> {
    const { cluster } = this.parts;
    const ports = cluster.nodes.map((node) => cluster.clientPort(client, node));
    const endpoints = cluster.nodes.map(async (node) => {
      const port = cluster.clientPort(client, node);
      const certificate = await cluster.plan.site.certificates.issue(node.id);
      // Many attempts need a new connection, and TLS 1.2 resumes a session without a key exchange.
      const server = createServer({ ...certificate, maxVersion: 'TLSv1.2' }, (request, response) => {
        this.relay(request, response, { port, ports }).catch(() => response.destroy());
      });
      this.servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return `${hostOf(node.id)}:${(server.address() as AddressInfo).port}`;
    });
    return Promise.all(endpoints);
  }

  close(): void {
    this.closing.abort();
    this.agent.destroy();
    for (const server of this.servers.splice(0)) {
      server.close().closeAllConnections();
    }
  }

  private async relay(
    request: IncomingMessage,
    response: ServerResponse,
    { port, ports }: { readonly port: number; readonly ports: readonly number[] },
  ): Promise<void> {
    const { random, recorder } = this.parts;
    const gone = new AbortController();
    response.once('close', () => {
      gone.abort();
    });
    const attempt = await readAttempt(request, port);
    const kind = attempt.method === 'POST' && attempt.path.startsWith('/lock/') ? 'acquire' : 'other';
    const fate = this.isFaulty && random.chance(faultChance[kind]) ? pickWeighted(random, fates) : 'passed';
    recorder.note(`${fate} attempts`);
    if (fate === 'overtaken') {
      response.destroy();
      return this.deliverLate(attempt, fate);
    }
    if (fate === 'duplicated') {
      this.deliverLate({ ...attempt, port: pick(random, ports) }, 'copy').catch(() => undefined);
    }
    const hold = (): Promise<void> => (fate === 'delayed' ? this.delay() : Promise.resolve());
    await hold();
    const answer = await this.deliver({ ...attempt, signal: gone.signal }, fate);
    await hold();
    if (answer === null || fate === 'unanswered') {
      response.destroy();
    } else {
      const { connection, ...headers } = answer.headers;
      response.writeHead(answer.status, headers).end(answer.text);
    }
  }

  /** Nobody waits for the response, so the connection closes soon after the request. */
  private async deliverLate(attempt: HttpRequest, fate: string): Promise<void> {
    await this.delay();
    const timeoutMs = spread(this.parts.random, { from: 10, to: 300 });
    await this.deliver({ ...attempt, timeoutMs, signal: this.closing.signal }, fate);
  }

  private delay(): Promise<void> {
    const { random } = this.parts;
    return sleep(spread(random, { from: 10, to: random.chance(0.7) ? 200 : outageMs }), undefined, {
      signal: this.closing.signal,
    });
  }

  private async deliver(attempt: HttpRequest, fate: string): Promise<HttpAnswer | null> {
    const sentMs = nowMs();
    const answer = await send(this.agent, attempt).catch(() => null);
    if (!this.closing.signal.aborted) {
      const { port, method, path, headers } = attempt;
      const key = headers?.['idempotency-key'];
      const line = JSON.stringify({ sentMs, endMs: nowMs(), fate, port, method, path, key, response: answer?.text });
      appendFileSync(join(this.parts.cluster.plan.folder, 'attempts.jsonl'), `${line}\n`);
    }
    return answer;
  }
}

async function readAttempt(request: IncomingMessage, port: number): Promise<HttpRequest> {
  const { connection, 'transfer-encoding': encoding, ...headers } = request.headers as Record<string, string>;
  const method = request.method as HttpRequest['method'];
  return {
    port,
    method,
    path: request.url ?? '/',
    headers,
    token: null,
    body: await text(request),
    timeoutMs: responseWithinMs,
  };
}
