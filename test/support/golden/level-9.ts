import type { Stores } from '../../../src/consensus/start/load-state.js';
import { assert, at } from '../../../src/shared/lib/assert.js';
import { decodeCommand, encodeCommand, rootTokenId } from '../../../src/state-machine/index.js';
import { parts } from './level-6.js';
import type { NamedNode } from './named-nodes.js';
import { replayStored } from './read-back.js';
import { ask } from './story.js';
import type { AnsweredRequest, KeyedRequest, Texts } from './story.js';

type Part = (typeof parts)[number];

/** The earlier value of `PART/erased`. */
export function leakOf(part: Part): string {
  return `LEAKED-${part}`;
}

/** Writes increments, an erase and refused renewals. Keys with a lifetime are under `leased/` and `locks/`. */
export class Level9 {
  /** Requests that must get the same response from every later version. */
  readonly requests: AnsweredRequest[] = [];

  constructor(
    private readonly node: NamedNode,
    private readonly texts: Texts,
  ) {}

  /**
   * Leaves a value for each part in a lasting version and a remembered result, and erases that of the snapshot. Call it before
   * the other writes, because an erase discards the history before it.
   */
  async writeLeaks(): Promise<void> {
    const { node } = this;
    const reading = (part: Part): KeyedRequest =>
      post('/txn', `read-${part}`, { then: [{ op: 'get', key: `${part}/erased` }] });
    for (const part of parts) {
      await node.send('PUT', `/schema?key=${part}/erased`, {}, {});
      await node.send('PUT', `/key/${part}/erased`, {}, leakOf(part));
      await ask(node, reading(part));
      this.texts.set(`${part}/erased`, '"removed"');
    }
    await node.send('POST', '/key', {}, Object.fromEntries(parts.map((part) => [`${part}/erased`, 'removed'])));
    await this.record(post('/erase/snapshot/erased', 'erase-snapshot'), 200);
    await this.record(reading('snapshot'), 200);
  }

  async writeAll(part: Part): Promise<void> {
    await this.increment(part);
    await this.incrementAmongOthers(part);
    await this.refuseRenewals(part);
  }

  /** The refused increments would succeed by now. The tail adds to a counter of the snapshot, which keeps its TTL. */
  private async increment(part: Part): Promise<void> {
    const key = `${part}/counter`;
    await this.node.send('PUT', `/key/${key}`, {}, '5');
    await this.record(post(`/increment/${key}`, `no-integer-${part}`), 409);
    await this.node.send('PUT', `/key/${key}`, {}, 5);
    await this.record(post(`/increment/${key}?max=5`, `out-of-range-${part}`), 409);
    await this.record(post(`/increment/${key}?by=-12&min=-7`, `increment-${part}`), 200);
    await this.record(post(`/increment/leased/counter?ttl=${part === 'tail' ? 48 : 24}h`, `window-${part}`), 200);
    this.texts.set(key, '-7').set('leased/counter', part === 'tail' ? '2' : '1');
  }

  /** The transaction reads a key with a TTL that it has written. */
  private async incrementAmongOthers(part: Part): Promise<void> {
    const { lease } = (await this.node.send('POST', '/lease', {}, { ttl: '24h' })) as { lease: string };
    const [leased, expiring] = [`leased/${part}-counter`, `leased/${part}-counter-ttl`];
    const operations = [
      { op: 'increment', key: leased, by: Number.MAX_SAFE_INTEGER, lease },
      { op: 'increment', key: leased },
      { op: 'increment', key: `${part}/batch` },
      { op: 'increment', key: `${part}/limit` },
    ];
    await this.record(post('/batch', `increments-${part}`, { operations }), 200);
    const then = [
      { op: 'increment', key: expiring, by: 3, max: 3, ttl: '24h' },
      { op: 'get', key: expiring },
      { op: 'list', prefix: expiring },
    ];
    await this.record(post('/txn', `counted-${part}`, { then }), 200);
    this.texts.set(leased, String(Number.MAX_SAFE_INTEGER)).set(expiring, '3');
  }

  /** The owner attaches a key under wider rules, and then gets the former ones back. Level 8 accepts both renewals. */
  private async refuseRenewals(part: Part): Promise<void> {
    const { node } = this;
    const name = `${part}-widened`;
    const rules = [{ prefix: 'locks/', access: 'write' }];
    const { id, token } = (await node.send('POST', '/token', {}, { name, rules })) as { id: string; token: string };
    const owner = { authorization: `Bearer ${token}` };
    const locking = post(`/lock/locks/${name}`, name, { ttl: '24h', value: 1 }, owner);
    const { lease } = (await ask(node, locking)).answer as { lease: string };
    await node.send('PATCH', `/token/${id}`, {}, { rules: [{ prefix: '', access: 'write' }] });
    await node.send('PUT', `/key/leased/${name}?lease=${lease}`, owner, 1);
    await node.send('PATCH', `/token/${id}`, {}, { rules });
    await this.record({ method: 'POST', path: `/lease/${lease}/keepalive`, headers: owner }, 403);
    await this.record(locking, 403);
    this.texts.set(`leased/${name}`, '1').set(`locks/${name}/${lease}`, '1');
  }

  private async record(request: KeyedRequest, status: number): Promise<void> {
    const answered = await ask(this.node, { ...request, status });
    assert(answered.status === status, `${request.method} ${request.path} gets ${status}`);
    this.requests.push(answered);
  }
}

/**
 * Appends the erase of the tail to the log of a stopped single node, as if it had crashed right after the commit. A running node
 * would at once replace the tail with a snapshot. Closes the stores.
 *
 * @param checksum - Of the node before it stopped.
 * @returns The checksum after the erase.
 */
export async function appendErase(stores: Stores, id: string, checksum: string): Promise<string> {
  const { store, durable } = await replayStored(stores, id);
  assert(store.checksum() === checksum, 'the data lead to the state of the running node');
  const { entries, hardState } = durable;
  const actor = entries
    .filter(({ kind }) => kind === 'command')
    .map(({ data }) => decodeCommand(data).actor)
    .findLast((each) => each?.tokenName === rootTokenId);
  const idempotency = { key: 'erase-tail', fingerprint: 'appended', retentionMs: 600_000 };
  const data = encodeCommand({ command: { kind: 'erase', key: 'tail/erased' }, idempotency, actor });
  const { index, term, timeMs } = at(entries, entries.length - 1);
  const entry = { index: index + 1, term, timeMs, kind: 'command', proposal: null, data } as const;
  assert(store.apply(entry).kind === 'written', 'the erase succeeds');
  await stores.log.write({ reset: null, entries: [entry], hardState: { ...hardState, commitIndex: entry.index } });
  await stores.log.close();
  return store.checksum();
}

function post(path: string, key: string, body?: unknown, headers: KeyedRequest['headers'] = {}): KeyedRequest {
  return { method: 'POST', path, body: JSON.stringify(body), headers: { ...headers, 'idempotency-key': key } };
}
