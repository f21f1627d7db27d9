import { randomUUID } from 'node:crypto';
import { Agent, request as httpRequest } from 'node:http';
import { RaftdbClient } from '../../packages/client/src/index.js';
import { at } from '../../src/lib/assert.js';
import { measureBurst } from './client-burst.js';
import { command } from './command.js';
import { atLeast } from './figures.js';
import type { Goal } from './figures.js';
import { inTurns } from './load/block.js';
import { withRaftdb } from './systems/raftdb.js';

const CONNECTIONS = 64;
const VALUE = 'v'.repeat(254);
const WARM_UP_BLOCKS = 3;

type Send = (key: string) => Promise<unknown>;

/**
 * The rates of the client package's single requests beside those of a bare client with as many connections, in alternating blocks. The client sends an
 * `Idempotency-Key` with each PUT, which costs the nodes something: so the bare one does it too, and once without.
 */
export const client = command({ blocks: 7, seconds: 2, burst: 100_000 }, ({ blocks, seconds, burst }) =>
  withRaftdb({}, async (cluster) => {
    const [url = ''] = await cluster.urls();
    const store = new RaftdbClient({ endpoints: url, batching: false });
    const bare = new BareClient(url);
    const works: Record<string, Readonly<Record<string, Send>>> = {
      PUT: {
        'raftdb-client': (key) => store.put(key, VALUE),
        'bare node:http': (key) => bare.put(key, { 'idempotency-key': randomUUID(), 'idempotency-retention': '45s' }),
        'bare node:http without a key': (key) => bare.put(key, {}),
      },
      GET: {
        'raftdb-client': (key) => store.get(key),
        'bare node:http': (key) => bare.send('GET', key),
      },
    };
    const found: Record<string, { readonly perSecond: number }> = {};
    const goals: Goal[] = [];
    for (const [name, senders] of Object.entries(works)) {
      console.log(`${name}, ${CONNECTIONS} connections ...`);
      await inTurns(Object.values(senders), WARM_UP_BLOCKS, (send) => rateOf(send, seconds));
      const rates = await inTurns(Object.values(senders), blocks, (send) => rateOf(send, seconds));
      Object.keys(senders).forEach((sender, place) => {
        found[`${name}, ${sender}`] = at(rates, place);
      });
      goals.push(
        atLeast(0.8, `${name} by the client: bare node:http`, at(rates, 0).perSecond / at(rates, 1).perSecond),
      );
    }
    await store.close();
    bare.close();
    console.log(`${burst} puts at once ...`);
    const atOnce = await measureBurst(await cluster.urls(), burst, VALUE);
    return { tables: { [`${CONNECTIONS} connections`]: found, ...atOnce.tables }, goals: [...goals, ...atOnce.goals] };
  }),
);

async function rateOf(send: Send, seconds: number): Promise<{ readonly perSecond: number }> {
  const sinceMs = performance.now();
  const endMs = sinceMs + seconds * 1000;
  let count = 0;
  const loop = async (client: number): Promise<void> => {
    for (let number = 0; performance.now() < endMs; number += 1) {
      await send(`bench/${client}/${number % 10}`);
      count += 1;
    }
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, (_, client) => loop(client)));
  return { perSecond: (count * 1000) / (performance.now() - sinceMs) };
}

/** What a program does that has no client: one request, its whole answer, parsed. */
class BareClient {
  private readonly agent = new Agent({ keepAlive: true });
  private readonly place: URL;

  constructor(url: string) {
    this.place = new URL(url);
  }

  put(key: string, headers: Readonly<Record<string, string>>): Promise<unknown> {
    const body = JSON.stringify(VALUE);
    return this.send('PUT', key, { body, headers: { ...headers, 'content-length': String(Buffer.byteLength(body)) } });
  }

  send(
    method: string,
    key: string,
    { body, headers = {} }: { readonly body?: string; readonly headers?: Readonly<Record<string, string>> } = {},
  ): Promise<unknown> {
    const { hostname: host, port } = this.place;
    return new Promise((resolve, reject) => {
      const request = httpRequest(
        { host, port, path: `/key/${key}`, method, headers, agent: this.agent },
        (response) => {
          let text = '';
          response.setEncoding('utf8');
          response.on('data', (piece: string) => {
            text += piece;
          });
          response.on('end', () => {
            resolve(JSON.parse(text));
          });
        },
      );
      request.on('error', reject).end(body);
    });
  }

  close(): void {
    this.agent.destroy();
  }
}
