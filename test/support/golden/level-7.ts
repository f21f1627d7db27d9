import type { parts } from './level-6.js';
import type { NamedNode } from './named-nodes.js';
import { ask } from './story.js';
import type { AnsweredRequest, Texts } from './story.js';

type Part = (typeof parts)[number];

/** The requests that can keep a lifetime. */
export const routes = ['put', 'batch', 'txn'] as const;

type Route = (typeof routes)[number];

/** The keys that one route writes with `keepTtl`. It creates the last one, and the others exist before. */
export function keptKeys(part: Part, route: Route): Record<'permanent' | 'expiring' | 'leased' | 'created', string> {
  const prefix = `${part}/kept/${route}`;
  return {
    permanent: `${prefix}/permanent`,
    expiring: `leased/${prefix}/expiring`,
    leased: `leased/${prefix}/leased`,
    created: `leased/${prefix}/created`,
  };
}

/** Writes kept lifetimes and lasting versions. Keys with a lifetime are under `leased/`. */
export class Level7 {
  /** Requests that must get the same response from every later version. */
  readonly requests: AnsweredRequest[] = [];

  constructor(
    private readonly node: NamedNode,
    private readonly texts: Texts,
  ) {}

  async writeAll(part: Part): Promise<void> {
    const lease = await this.grant();
    for (const route of routes) {
      const { permanent, expiring, leased } = keptKeys(part, route);
      const puts = [{ key: permanent }, { key: expiring, ttl: '24h' }, { key: leased, lease }];
      await this.node.send('POST', '/txn', {}, { then: puts.map((put) => ({ op: 'put', value: 1, ...put })) });
      await this.keepLifetimes(part, route);
    }
    await this.writeVersions(part);
    await this.writeAcrossParts(part);
  }

  /** Records the histories. Call it after the last write, because a response names the current revision. */
  async readHistories(): Promise<void> {
    for (const key of ['snapshot/versioned', 'tail/versioned', 'leased/continued']) {
      this.requests.push(await ask(this.node, { method: 'GET', path: `/key/${key}?history=true`, headers: {} }));
    }
  }

  private async grant(): Promise<string> {
    return ((await this.node.send('POST', '/lease', {}, { ttl: '24h' })) as { lease: string }).lease;
  }

  /** Only the created key gets the TTL of 48 hours. */
  private async keepLifetimes(part: Part, route: Route): Promise<void> {
    const keys = Object.values(keptKeys(part, route));
    const puts = keys.map((key) => ({ op: 'put', key, value: 2, keepTtl: true, ttl: '48h' }));
    const requests = {
      put: keys.map((key) => ({ method: 'PUT', path: `/key/${key}?keepTtl=true&ttl=48h`, body: '2' })),
      batch: [{ method: 'POST', path: '/batch', body: JSON.stringify({ operations: puts }) }],
      txn: [{ method: 'POST', path: '/txn', body: JSON.stringify({ then: puts }) }],
    };
    for (const [position, request] of requests[route].entries()) {
      const headers = { 'idempotency-key': `kept-${part}-${route}-${position}` };
      this.requests.push(await ask(this.node, { ...request, headers }));
    }
    keys.forEach((key) => this.texts.set(key, '2'));
  }

  /** Leaves a version of each kind. The first, which holds bytes, is older than the schema. */
  private async writeVersions(part: Part): Promise<void> {
    const { node } = this;
    const key = `${part}/versioned`;
    await node.send('POST', '/txn', {}, { then: [{ op: 'put', key, value: '/wD+', encoding: 'base64' }] });
    await node.send('PUT', `/schema?key=${key}`, {}, {});
    await node.send('DELETE', `/key/${key}`, {});
    const lease = await this.grant();
    await node.send('PUT', `/key/${key}?keepTtl=true&lease=${lease}`, {}, 1);
    await node.send('DELETE', `/lease/${lease}`, {});
    await node.send('PUT', `/key/${key}?ttl=1s`, {}, 2);
    await node.until(async () => (await node.json(`/key/${key}?raw=true`)).status === 404, 'expiring the key');
    await node.send('PUT', `/key/${key}?keepTtl=true`, {}, 3);
    this.texts.set(key, '3');
  }

  /** The tail adds to versions of the snapshot, keeps an expiry that it holds, and discards other versions. */
  private async writeAcrossParts(part: Part): Promise<void> {
    const { node } = this;
    await node.send('PUT', '/schema?key=leased/continued', {}, { title: part });
    await node.send('PUT', `/key/leased/continued?keepTtl=true${part === 'snapshot' ? '&ttl=24h' : ''}`, {}, part);
    await node.send('PUT', '/key/discarded', {}, part);
    await (part === 'snapshot'
      ? node.send('PUT', '/schema?key=discarded', {}, {})
      : node.send('DELETE', '/schema?key=discarded', {}));
    this.texts.set('leased/continued', `"${part}"`).set('discarded', `"${part}"`);
  }
}
