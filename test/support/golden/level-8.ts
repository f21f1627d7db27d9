import type { LogTime } from '../../../src/shared/protocol/expiry.js';
import { assert } from '../../../src/shared/lib/assert.js';
import type { parts } from './level-6.js';
import type { NamedNode } from './named-nodes.js';
import { ask } from './story.js';
import type { AnsweredRequest, KeyedRequest, Texts } from './story.js';

type Part = (typeof parts)[number];

/** Writes requests with an expiry, and leases that record their owner's rules. Keys with a lifetime are under `leased/`. */
export class Level8 {
  /** Requests that must get the same response from every later version. */
  readonly requests: AnsweredRequest[] = [];

  constructor(
    private readonly node: NamedNode,
    private readonly texts: Texts,
  ) {}

  async writeAll(part: Part): Promise<void> {
    await this.writeWithExpiries(part);
    await this.renewLease(part, 'unchanged');
    await this.renewLease(part, 'narrowed');
  }

  /** Rejected requests are in the log too, so a replay must reject them again. */
  private async writeWithExpiries(part: Part): Promise<void> {
    const put = (name: string, headers: KeyedRequest['headers']): KeyedRequest => ({
      method: 'PUT',
      path: `/key/${part}/expiry/${name}`,
      body: '1',
      headers: { 'idempotency-key': `${name}-${part}`, ...headers },
    });
    const { path, ...timeRequest } = put('timely', { 'raftdb-expiry': '0' });
    const { logTimeMs, scope, retentionMs } = (await this.node.json(path, timeRequest)).body as LogTime;
    const expiryIn = (ms: number): KeyedRequest['headers'] => ({ 'raftdb-expiry': `${logTimeMs + ms}@${scope}` });

    await this.record(put('timely', expiryIn(retentionMs)), 200);
    await this.record(put('expired', expiryIn(0)), 409);
    await this.record(put('beyond-retention', expiryIn(100 * retentionMs)), 409);
    // The retry extends the idempotency record of the first attempt from one minute to ten.
    await ask(this.node, put('extended', { 'idempotency-retention': '1m' }));
    await this.record(put('extended', expiryIn(retentionMs)), 200);
    this.texts.set(`${part}/expiry/timely`, '1').set(`${part}/expiry/extended`, '1');
  }

  /** The owner may not write the key of the lease, so only the stored hash of its rules permits a renewal. */
  private async renewLease(part: Part, permissions: 'unchanged' | 'narrowed'): Promise<void> {
    const { node } = this;
    const name = `${part}-${permissions}`;
    const rules = [{ prefix: `${part}/`, access: 'write' }];
    const { id, token } = (await node.send('POST', '/token', {}, { name, rules })) as { id: string; token: string };
    const headers = { authorization: `Bearer ${token}` };
    const { lease } = (await node.send('POST', '/lease', headers, { ttl: '24h' })) as { lease: string };
    await node.send('PUT', `/key/leased/${name}?lease=${lease}`, {}, 1);
    this.texts.set(`leased/${name}`, '1');
    if (permissions === 'narrowed') {
      await node.send('PATCH', `/token/${id}`, {}, { rules: [{ key: `${part}/one`, access: 'write' }] });
    }
    const status = permissions === 'unchanged' ? 200 : 403;
    await this.record({ method: 'POST', path: `/lease/${lease}/keepalive`, headers }, status);
    await this.record({ method: 'GET', path: '/token/self', headers }, 200);
  }

  private async record(request: KeyedRequest, status: number): Promise<void> {
    const answered = await ask(this.node, { ...request, status });
    assert(answered.status === status, `${request.method} ${request.path} gets ${status}`);
    this.requests.push(answered);
  }
}
