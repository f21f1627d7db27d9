import type { BenchRequest } from '../load/requests.js';

/** The default of `--body-bytes-max`. */
const BODY_BYTES = 2 * 1024 * 1024;
const LEASE_KEYS = 10_000;
/** The leases of this many keys share a prefix. Scattering ten times as many would exceed the time of a case. */
const INTERLEAVED_KEYS = 1_000_000;
/** About the most of these keys whose deletion the default history records. */
const RECORDED_KEYS = 600_000;
/** A prime. Multiplying by it scatters numbers, so that neighboring keys lie far apart in memory. */
const STRIDE = 15_485_863;

/** Sends a request. @returns The body of the response. */
export type Send = (request: BenchRequest) => Promise<string>;

/** Prepares the store. @returns The work whose stall is measured. */
export type StallCase = (send: Send, keys: number) => Promise<() => Promise<unknown>>;

/** Requests at the limits of the API. Each builds on the store that those before it left. */
export const stallCases: Readonly<Record<string, StallCase>> = {
  'first page after unordered writes': async (send, keys) => {
    await fill(send, { prefix: 'k/', count: keys });
    return () => send(get('/key?prefix=k/&limit=10000'));
  },
  count: single(() => get('/key?prefix=k/&countOnly=true')),
  'count at a past revision': inThePast('countOnly=true'),
  '8 such counts at once': atOnce(inThePast('countOnly=true')),
  'page at a past revision': inThePast('limit=10000'),
  '8 such pages at once': atOnce(inThePast('limit=10000')),
  '1,024 conditions on 1 MB': async (send) => {
    await send({ method: 'PUT', path: '/key/big', body: `[${' '.repeat(500_000)}"${'x'.repeat(500_000)}"]` });
    const conditions = times(1024, (number) => ({ key: 'big', is: '!=', value: [`x${number}`] }));
    return () => send(post('/txn', { if: conditions }));
  },
  'watch of 1,000 prefixes over the history': async (send) => {
    const prefixes = times(1000, (number) => `prefix=w${number}/`).join('&');
    const since = await pastRevision(send);
    return () => send(get(`/watch?${prefixes}&since=${since}&wait=1s`));
  },
  'revoke a lease of 10,000 keys': async (send) => {
    const lease = await grantLease(send);
    await fill(send, { prefix: 'leased/', count: LEASE_KEYS, leases: [lease] });
    return () => send(remove(`/lease/${lease}`));
  },
  '100,000 keys expire': async (send) => {
    await send(post('/key?ttl=2s', Object.fromEntries(times(100_000, (number) => [`t/${number}`, 1]))));
    return async () => {
      for (let left = 1; left > 0;) {
        left = (JSON.parse(await send(get('/key?prefix=t/&countOnly=true'))) as { count: number }).count;
      }
    };
  },
  'widest POST, scattered keys': single(widestPost),
  '8 such POSTs at once': atOnce(single(widestPost)),
  'delete all keys by prefix, then 127 lists': single(() => {
    const lists = times(127, () => ({ op: 'list', prefix: 'k/' }));
    return post('/txn', { then: [{ op: 'deletePrefix', prefix: 'k/' }, ...lists] });
  }),
  'delete a prefix that just fits the history': async (send, keys) => {
    await fill(send, { prefix: 'k/', count: Math.min(keys, RECORDED_KEYS) });
    return () => send(remove('/key?prefix=k/'));
  },
  'revoke the leases of as many keys, 8 at once': async (send, keys) => {
    const leases: string[] = [];
    while (leases.length * LEASE_KEYS < keys) {
      leases.push(await grantLease(send));
    }
    for (let from = 0; from < keys; from += INTERLEAVED_KEYS) {
      const count = Math.min(INTERLEAVED_KEYS, keys - from);
      await fill(send, { prefix: `leased/${from}/`, count, leases: leases.slice(from / LEASE_KEYS) });
    }
    const left = leases.values();
    const revoke = async (): Promise<void> => {
      for (const lease of left) {
        await send(remove(`/lease/${lease}`));
      }
    };
    return () => Promise.all(times(8, revoke));
  },
};

async function grantLease(send: Send): Promise<string> {
  return (JSON.parse(await send(post('/lease', { ttl: '1h' }))) as { lease: string }).lease;
}

function single(requestOf: (keys: number) => BenchRequest): StallCase {
  return (send, keys) => {
    const request = requestOf(keys);
    return Promise.resolve(() => send(request));
  };
}

function atOnce(prepare: StallCase): StallCase {
  return async (send, keys) => {
    const work = await prepare(send, keys);
    return () => Promise.all(times(8, work));
  };
}

function widestPost(keys: number): BenchRequest {
  const count = Math.min(keys, Math.floor((BODY_BYTES - 1) / `"k/${keys.toString(36)}+":1,`.length));
  return post('/key', Object.fromEntries(times(count, (number) => [`k/${scattered(number, keys)}+`, 1])));
}

function inThePast(query: string): StallCase {
  return async (send) => {
    const revision = await pastRevision(send);
    return () => send(get(`/key?prefix=k/&revision=${revision}&${query}`));
  };
}

/** Up to a million changes back. */
async function pastRevision(send: Send): Promise<number> {
  const { revision } = JSON.parse(await send(get('/key?prefix=k/&countOnly=true'))) as { revision: number };
  return Math.max(1, revision - 99);
}

async function fill(
  send: Send,
  { prefix, count, leases = [] }: { prefix: string; count: number; leases?: readonly string[] },
): Promise<void> {
  for (let from = 0; from < count; from += LEASE_KEYS) {
    const members = times(
      Math.min(LEASE_KEYS, count - from),
      (step) => `"${prefix}${scattered(from + step, count)}":1`,
    );
    const lease = leases[from / LEASE_KEYS];
    await send({
      method: 'POST',
      path: lease === undefined ? '/key' : `/key?lease=${lease}`,
      body: `{${members.join()}}`,
    });
  }
}

function scattered(number: number, count: number): string {
  return ((number * STRIDE) % count).toString(36);
}

function times<Item>(length: number, itemOf: (number: number) => Item): Item[] {
  return Array.from({ length }, (_, number) => itemOf(number));
}

function get(path: string): BenchRequest {
  return { method: 'GET', path, body: null };
}

function post(path: string, body: unknown): BenchRequest {
  return { method: 'POST', path, body: JSON.stringify(body) };
}

function remove(path: string): BenchRequest {
  return { method: 'DELETE', path, body: null };
}
