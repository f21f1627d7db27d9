import { assert } from '../../../src/shared/lib/assert.js';
import type { NamedNode } from './named-nodes.js';
import { ask } from './story.js';
import type { AnsweredRequest, Texts } from './story.js';

type Headers = Readonly<Record<string, string>>;

interface Grant {
  readonly lease: string;
  readonly fence: number;
}

/** Nothing expires while a test runs on the data. */
const ttl = '24h';
const lockBody = JSON.stringify({ ttl, value: 'holder' });

/** Writes tokens, transactions, leases and locks. Keys with a lifetime are under `leased/` and `locks/`. */
export class Coordination {
  /** Requests that must get the same response from every later version. */
  readonly requests: AnsweredRequest[] = [];
  private waiterCount = 0;

  constructor(
    private readonly node: NamedNode,
    private readonly texts: Texts,
  ) {}

  /** Writes one of each under the name `part`. Two attempts of one waiter stay connected until the node is killed. */
  async writeAll(part: string): Promise<void> {
    const owner = await this.createToken(part);
    const key = `txn/${part}`;
    const { revision } = (await this.node.send('PUT', `/key/${key}`, owner, 1)) as { revision: number };
    const body = JSON.stringify({
      if: [{ key, value: 1 }],
      then: [
        { op: 'put', key, value: 2 },
        { op: 'get', key },
      ],
    });
    const headers = { ...owner, 'idempotency-key': `txn-${part}` };
    this.requests.push(await ask(this.node, { method: 'POST', path: '/txn', body, headers }));

    const { lease } = (await this.node.send(
      'POST',
      '/lease',
      { ...owner, 'idempotency-key': `lease-${part}` },
      { ttl },
    )) as Grant;
    await this.node.send('PUT', `/key/leased/${part}?lease=${lease}`, owner, 1);
    await this.node.send('POST', `/lease/${lease}/keepalive`, owner);
    await this.node.send('PUT', `/key/leased/${part}-ttl?ttl=${ttl}`, owner, 1);
    this.texts.set(key, '2').set(`leased/${part}`, '1').set(`leased/${part}-ttl`, '1');

    const holder = await this.acquire(part, owner);
    this.texts.set(`locks/${part}/${holder.lease}`, '"holder"');
    await this.addWaiter(part, owner);
    await this.addWaiter(part, owner);
    for (const path of [`/key/${key}?revision=${revision}`, `/lock/locks/${part}`]) {
      this.requests.push(await ask(this.node, { method: 'GET', path, headers: owner }));
    }
  }

  /** Writes the commands whose results depend on whether the cluster has level 5. */
  async writeLevelDependent(): Promise<void> {
    const owner = await this.createToken('owner');
    await this.leaveAfterGrant(owner);

    const { lease, fence } = await this.acquire('foreign', owner);
    await this.node.send('PUT', `/key/leased/foreign?lease=${lease}`, owner, 1);
    const headers = await this.createToken('other', 'locks/');
    const { status } = await this.node.json(`/lock/locks/foreign?fence=${fence}`, { method: 'DELETE', headers });
    assert(status === 403, 'a release needs permission for the keys of its lease');

    const unsorted = (await this.node.send('POST', '/lease', owner, { ttl })) as Grant;
    for (const name of ['c', 'a', 'b']) {
      await this.node.send('PUT', `/key/leased/unsorted/${name}?lease=${unsorted.lease}`, owner, 1);
    }
    await this.node.send('DELETE', `/lease/${unsorted.lease}`, owner);

    for (const prefix of ['locks/twice/', 'locks/foreign/', 'leased/foreign']) {
      const page = (await this.node.send('GET', `/key?prefix=${prefix}`, owner)) as {
        items: { key: string; value: unknown }[];
      };
      page.items.forEach(({ key, value }) => this.texts.set(key, JSON.stringify(value)));
    }
  }

  /** Two attempts of one request wait. The node notices only at the grant that the later one has disconnected. */
  private async leaveAfterGrant(owner: Headers): Promise<void> {
    const { fence } = await this.acquire('twice', owner);
    const earlier = await this.addWaiter('twice', owner);
    const later = await this.addWaiter('twice', owner);
    later.connection.abort();
    await this.node.send('GET', '/lock/locks/twice', owner);
    await this.node.send('DELETE', `/lock/locks/twice?fence=${fence}`, owner);
    assert((await earlier.status) === 200, 'the grant came before the later attempt left; run this again');
    this.waiterCount -= 2;
  }

  /** Resolves once the request is queued. */
  private async addWaiter(
    name: string,
    token: Headers,
  ): Promise<{ readonly status: Promise<number | null>; readonly connection: AbortController }> {
    const connection = new AbortController();
    const headers = { ...token, 'idempotency-key': `wait-${name}` };
    const status = this.node
      .json(`/lock/locks/${name}?wait=60s`, { method: 'POST', body: lockBody, headers, signal: connection.signal })
      .then(
        (response) => response.status,
        () => null,
      );
    this.waiterCount += 1;
    const gauge = new RegExp(`^raftdb_lock_waits\\S* ${this.waiterCount}$`, 'm');
    await this.node.until(
      async () => gauge.test((await this.node.download('/metrics')).toString()),
      'queuing the waiter',
    );
    return { status, connection };
  }

  private async acquire(name: string, token: Headers): Promise<Grant> {
    return (await this.node.send('POST', `/lock/locks/${name}`, token, JSON.parse(lockBody))) as Grant;
  }

  private async createToken(name: string, prefix = ''): Promise<Headers> {
    const { token } = (await this.node.send('POST', '/token', {}, { name, rules: [{ prefix, access: 'write' }] })) as {
      token: string;
    };
    return { authorization: `Bearer ${token}` };
  }
}
