import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { FetchTransport } from '../../../packages/client/src/index.js';
import type { RaftdbClient } from '../../../packages/client/src/index.js';
import { patienceMs } from '../../support/eventually.js';
import { operations } from '../../support/http/api-operations.js';
import { protections } from './protections.js';
import { SkippingCluster } from './skipping-cluster.js';

const cluster = new SkippingCluster();
let operator: RaftdbClient;

beforeAll(async () => {
  await cluster.start();
  operator = cluster.client();
});
afterAll(() => cluster.stop());

/** A client whose requests the network keeps. With `isCutOff`, its first attempt with an expiry is held up, and a proxy refuses the rest. */
function tappedClient({ isCutOff }: { isCutOff: boolean }) {
  const kept: Request[] = [];
  const transport = new FetchTransport((url, init) => {
    const request = new Request(url, { ...init, signal: null });
    const isHeldUp = isCutOff && request.headers.get('raftdb-expiry') !== '0';
    if (isHeldUp && kept.length > 1) {
      return Promise.resolve(new Response('', { status: 403 }));
    }
    kept.push(request);
    return isHeldUp ? Promise.reject(new Error('read ETIMEDOUT')) : fetch(url, init);
  });
  const deliver = async () => {
    const codes: unknown[] = [];
    // The request for the time comes last, because its entry would tell the follower the time.
    for (const request of kept.toReversed()) {
      codes.push(((await (await fetch(request.clone())).json()) as { code?: string }).code);
    }
    return codes;
  };
  return { client: cluster.client({ transport }), kept, deliver };
}

test('every route that changes something says how it is protected against late requests', () => {
  const writes = operations({ app: cluster.follower }).filter(([method]) => method !== 'GET' && method !== 'HEAD');
  expect(Object.keys(protections).sort()).toEqual(writes.map((route) => route.join(' ')).sort());
});

const scenarios = Object.entries(protections).flatMap(([route, protection]) =>
  typeof protection === 'string' ? [] : [{ route, ...protection }],
);

describe.each(scenarios)('$route', ({ route, reset, send, hasEffect }) => {
  const lifetimeMs = route === 'POST /restore' ? 600_000 : patienceMs + 1000;

  async function failWithUnknownOutcome() {
    await reset(operator, cluster);
    const { client, deliver } = tappedClient({ isCutOff: true });
    await expect(send(client, cluster)).rejects.toMatchObject({ mayHaveHappened: true });
    return deliver;
  }

  test('takes effect once, whenever a copy of an attempt arrives', async () => {
    await reset(operator, cluster);
    const { client, kept, deliver } = tappedClient({ isCutOff: false });
    await send(client, cluster);
    const routes = kept.map(({ method, url }) => `${method} ${new URL(url).pathname}`);
    expect(routes).toContainEqual(expect.stringMatching(`^${route.replace(/\{\w+\}/, '.+')}$`));
    expect(await hasEffect(operator, cluster)).toBe(true);
    await reset(operator, cluster);
    for (const ms of [0, 60_000, 35_000, 60_000, 420_000, 60_000, 3_600_000]) {
      cluster.skip(ms);
      await deliver();
      expect(await hasEffect(operator, cluster)).toBe(false);
    }
  });

  test('can take effect after its call has failed', async () => {
    const deliver = await failWithUnknownOutcome();
    await deliver();
    expect(await hasEffect(operator, cluster)).toBe(true);
  });

  test('cannot take effect after its expiry', async () => {
    const deliver = await failWithUnknownOutcome();
    cluster.skip(lifetimeMs);
    expect(await deliver()).toEqual(['EXPIRY_REJECTED', 'EXPIRY_REJECTED']);
    expect(await hasEffect(operator, cluster)).toBe(false);
  });
});
