import { notStrictEqual, ok } from 'node:assert';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ConsoleLogger } from '@nestjs/common';
import type { LightMyRequestResponse as Response } from 'fastify';
import { digestOf } from '../../../src/services/auth/credentials.js';
import { withinTime } from '../../../src/consensus/callers/within-time.js';
import { Replica } from '../../../src/consensus/replica.js';
import { decodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { Scheduler } from '../../../src/consensus/ports/scheduler.port.js';
import { levelMin } from '../../../src/shared/rules/minimum-level.js';
import { ttlMsMax } from '../../../src/shared/rules/limits.js';
import { decodeCommand, encodeCommand, levelMax } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import { patienceMs } from '../../support/eventually.js';
import type { HttpHarness } from '../../support/http/http-harness.js';
import { Inputs } from './inputs.js';
import { Replicas } from './replicas.js';
import { drawRequest } from './requests.js';
import type { FuzzRequest } from './requests.js';
import { seedLeaseIds, startHttp } from './seeded-http.js';

const rootSecret = 'r'.repeat(40);

/** Reads whose response follows from the replicated state alone. */
const stateReads = /^GET \/(key|lease|lock|usage|limit)/;

/** The requests of one seed, sent to a new node. */
export class Session {
  readonly replicas: Replicas;
  /** Operations that had a successful response. */
  readonly succeeded = new Set<string>();
  private readonly sent: FuzzRequest[] = [];
  private readonly streams = new AbortController();

  private constructor(
    readonly inputs: Inputs,
    readonly node: HttpHarness,
    private readonly reloaded: HttpHarness,
  ) {
    this.replicas = new Replicas(node.store, reloaded.store);
  }

  /** @throws If a request gets a 500 or invalid JSON, a command cannot be applied, or replicas differ. */
  static async run(seed: number, requestCount: number, limits: Inputs['limits']): Promise<Session> {
    const random = new Random(seed);
    seedLeaseIds(random.fork());
    const settings = { ...limits, rootTokenFile: rootSecret, requestTimeoutMs: patienceMs };
    const startEmpty = (): Promise<HttpHarness> => startHttp(settings, { level: 0 });
    const session = new Session(new Inputs(random, limits), await startEmpty(), await startEmpty());
    try {
      await session.start();
      while (session.sent.length < requestCount) {
        await session.step();
      }
      session.replicas.reload();
      return session;
    } catch (cause) {
      const { method, url = '', payload } = session.sent.at(-1) ?? {};
      const request = [method, url.slice(0, 200), JSON.stringify(payload?.toString('utf8', 0, 300))].join(' ');
      throw new Error(`at request ${session.sent.length}: ${request}`, { cause });
    } finally {
      session.streams.abort();
      await Promise.all([session.node.close(), session.reloaded.close()]);
    }
  }

  private async start(): Promise<void> {
    this.node.app.useLogger(new ConsoleLogger({ logLevels: ['error'] }));
    // Two cluster routes use parts that the harness lacks.
    Object.assign(this.node.raft, { recordEvent: (): void => undefined });
    Object.assign(this.node.app.get(Replica), { identity: { nodeId: 'node01', instanceId: 'instance-1' } });
    // Whether a list has to queue, and so can time out, depends on the clock.
    for (const { app } of [this.node, this.reloaded]) {
      app.get(Scheduler).tryRun = (step) => {
        step();
        return true;
      };
    }
    await this.node.app.listen(0, '127.0.0.1');
    await this.propose({
      kind: 'level',
      level: this.inputs.oneOf([levelMin, levelMin, levelMax, levelMax]),
      revisionBump: 0,
    });
    await this.propose({ kind: 'rights', step: 'root', digest: digestOf(rootSecret), replaces: false });
    await this.propose({ kind: 'lease', step: 'grant', id: Number.MAX_SAFE_INTEGER, ttlMs: ttlMsMax });
  }

  private async step(): Promise<void> {
    const { inputs, sent, replicas } = this;
    await this.actAsCluster();
    inputs.storeRevision = this.node.store.revision();
    const request = sent.length > 0 && inputs.random.chance(0.1) ? inputs.recent(sent) : await this.newRequest();
    sent.push(request);
    const isStream = request.operation === 'GET /watch' && !request.url.includes('wait=');
    const status = await withinTime(isStream ? this.openStream(request) : this.send(request), patienceMs);
    await nextTurn();
    replicas.verify();
    ok(status !== null, 'there is no response');
    notStrictEqual(status, 500, 'the response is 500');
    if (status < 300) {
      this.succeeded.add(request.operation);
    }
    if (status < 300 && request.operation === 'POST /erase/{path}') {
      await this.readPast();
    }
    if (inputs.random.chance(0.05)) {
      replicas.reload();
    }
  }

  /** Generated reads rarely cover an erased key before its last change, so these cover all keys at several depths. */
  private async readPast(): Promise<void> {
    const { store } = this.node;
    const [latest, oldest] = [store.revision(), store.read().keyspace.oldestRevision];
    const headers = { authorization: `Bearer root.${rootSecret}` };
    for (let depth = 1; latest - depth >= oldest; depth *= 2) {
      const url = `/key?prefix=&level=stale&revision=${latest - depth}`;
      const status = await this.send({ operation: 'GET /key', method: 'GET', url, headers, payload: Buffer.alloc(0) });
      ok(status === 200 || status === 410, `a past read after an erase gets ${status}`);
    }
  }

  /** Adds what a leader and other nodes write to the log between requests. */
  private async actAsCluster(): Promise<void> {
    const { inputs, replicas, node } = this;
    const { random } = inputs;
    replicas.timeMs += inputs.rarely([1000, 1000, 2000, 13_000, 3_600_000]) ?? 1;
    if (random.chance(0.05)) {
      await this.propose({ kind: 'lease', step: 'expire' });
    }
    if (random.chance(0.02)) {
      const bytesMax = inputs.oneOf([0, 1000, 100_000, 2 ** 26]);
      await this.propose({ kind: 'history', bytesMax, sinceRevision: node.store.revision(), epochMs: 1e12 });
    }
    const { command, ...envelope } = decodeCommand(inputs.recent(replicas.log));
    if (command.kind === 'lock' && command.step === 'acquire' && random.chance(0.5)) {
      // A rival that keeps waiting, which a request that has its response does not.
      const lease = inputs.oneOf([
        { lease: parseInt(inputs.recent(inputs.leases), 16), ttlMs: 0 },
        { lease: replicas.log.length, ttlMs: 1000 },
      ]);
      await this.propose({ ...command, ...lease, waits: true }, { ...envelope, idempotency: null });
    } else if (random.chance(0.05)) {
      // A late duplicate.
      await this.propose(command, envelope);
    }
  }

  private async propose(command: Command, envelope: object = {}): Promise<void> {
    await this.node.raft.propose(encodeCommand({ idempotency: null, ...envelope, command }), { timeoutMs: patienceMs });
  }

  private async newRequest(): Promise<FuzzRequest> {
    const { inputs } = this;
    const request = await drawRequest(inputs, this.node.store);
    const token = inputs.random.chance(inputs.tokens.length > 1 ? 0.25 : 0.02)
      ? inputs.recent(inputs.tokens)
      : `root.${rootSecret}`;
    return { ...request, headers: { ...inputs.maybe(0.95, { authorization: `Bearer ${token}` }), ...request.headers } };
  }

  /** The stream is read until the session ends, so that later writes pass through it. @returns The status. */
  private async openStream({ url, headers }: FuzzRequest): Promise<number> {
    // Node resets a connection whose request head exceeds 16 KiB.
    const target = url.slice(0, 15_500 - JSON.stringify(headers).length);
    const response = await fetch(`${await this.node.app.getUrl()}${target}`, { headers, signal: this.streams.signal });
    response.body?.pipeTo(new WritableStream()).catch(() => undefined);
    return response.status;
  }

  /** @returns The status. */
  private async send({ operation, ...request }: FuzzRequest): Promise<number> {
    // Failed authentications are limited by address and by the wall clock.
    const options = { ...request, remoteAddress: `127.1.${this.sent.length >> 8}.${this.sent.length & 0xff}` };
    const response = await this.node.app.inject(options);
    if (stateReads.test(operation)) {
      const reloaded = contentOf(await this.reloaded.app.inject(options));
      const expected = operation.startsWith('GET /lock')
        ? withUnknownAges(contentOf(response), reloaded)
        : contentOf(response);
      ok(reloaded === expected, 'a read differs after a snapshot');
    }
    if (request.method !== 'HEAD' && String(response.headers['content-type']).includes('json')) {
      const body: unknown = JSON.parse(decodeText(response.rawPayload));
      if (request.method === 'POST' && response.statusCode === 200) {
        this.learn(body as Record<string, unknown>);
      }
    }
    return response.statusCode;
  }

  private learn({ lease, token, name, fence }: Record<string, unknown>): void {
    if (typeof lease === 'string') {
      this.inputs.leases.push(lease);
    }
    if (typeof token === 'string') {
      this.inputs.tokens.push(token);
    }
    if (typeof name === 'string' && typeof fence === 'number') {
      this.inputs.fences.push({ lock: name, fence });
    }
  }
}

function contentOf({ statusCode, rawPayload }: Response): string {
  return `${statusCode} ${rawPayload.toString('latin1').replace(/"requestId": ?"[^"]*"/, '')}`;
}

/** An unstamped lock from a snapshot has a null `heldMs` once its grant has left the history. Any other age must match. */
function withUnknownAges(content: string, reloaded: string): string {
  const age = /(?<="heldMs": ?)\w+/g;
  const reloadedAges = [...(reloaded.match(age) ?? [])];
  return content.replace(age, (own) => (reloadedAges.shift() === 'null' ? 'null' : own));
}
