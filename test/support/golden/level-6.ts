import { assert } from '../../../src/shared/lib/assert.js';
import type { TestIssuer } from '../http/test-issuer.js';
import type { NamedNode } from './named-nodes.js';
import { ask } from './story.js';
import type { AnsweredRequest, KeyedRequest, Texts } from './story.js';

/** Where the data hold a write: in the snapshot, or in the log after it. The keys of each part start with its name. */
export const parts = ['snapshot', 'tail'] as const;

type Part = (typeof parts)[number];

const octetStream = 'application/octet-stream';

/** Written with `?raw=true` to `PART/files/NAME`. The content type is not stored, but decides whether UTF-8 becomes bytes. */
export const files = [
  { name: 'all', type: 'image/png', isBytes: true, body: Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)) },
  { name: 'empty', type: octetStream, isBytes: true, body: Buffer.alloc(0) },
  { name: 'json', type: octetStream, isBytes: true, body: Buffer.from('{"a": 1}') },
  { name: 'yaml', type: 'application/yaml', isBytes: false, body: Buffer.from('name: "café"\n') },
] as const;

const bytes = { value: '/wD+', encoding: 'base64' } as const;
const limit = { type: 'integer', maximum: 100 };

/** Writes bytes, schemas, bound tokens and a batch. Keys with a lifetime are under `leased/`. */
export class Level6 {
  /** Requests that must get the same response from every later version. */
  readonly requests: AnsweredRequest[] = [];

  constructor(
    private readonly node: NamedNode,
    private readonly texts: Texts,
    private readonly issuer: TestIssuer,
  ) {}

  async writeAll(part: Part): Promise<void> {
    await this.writeBytes(part);
    await this.attachSchemas(part);
    await this.bindTokens(part);
    await this.writeBatch(part);
  }

  private async writeBytes(part: Part): Promise<void> {
    for (const { name, type, isBytes, body } of files) {
      const key = `${part}/files/${name}`;
      const { status } = await this.node.json(`/key/${key}?raw=true`, {
        method: 'PUT',
        body,
        headers: { 'content-type': type },
      });
      assert(status === 200, `${key} is written`);
      this.texts.set(key, JSON.stringify(body.toString(isBytes ? 'base64' : 'utf8')));
    }

    // Only the history and a remembered response keep these bytes.
    const key = `${part}/replaced`;
    const { revision } = (await this.node.send('POST', '/txn', {}, { then: [{ op: 'put', key, ...bytes }] })) as {
      revision: number;
    };
    const body = JSON.stringify({
      if: [{ key, ...bytes }],
      then: [
        { op: 'get', key },
        { op: 'put', key, value: 1 },
      ],
    });
    await this.record({ method: 'POST', path: '/txn', body, headers: { 'idempotency-key': `bytes-${part}` } });
    await this.record({ method: 'GET', path: `/key?prefix=${key}&revision=${revision}`, headers: {} });
    this.texts.set(key, '1');
  }

  /** One value is older than its schema and breaks it. The tail detaches a schema of the snapshot. */
  private async attachSchemas(part: Part): Promise<void> {
    await this.node.send('PUT', `/key/${part}/limits/older`, {}, 500);
    await this.node.send('PUT', `/schema?prefix=${part}/limits/`, {}, limit);
    await this.node.send('PUT', `/schema?key=${part}/limit`, {}, { ...limit, title: '\u{1f418}' });
    await this.node.send(
      'PUT',
      `/schema?prefix=${part}/tree/&nested=true`,
      {},
      {
        properties: { db: { properties: { pool: limit } } },
      },
    );
    await (part === 'snapshot'
      ? this.node.send('PUT', '/schema?key=detached', {}, limit)
      : this.node.send('DELETE', '/schema?key=detached', {}));
    await this.node.send('PUT', `/key/${part}/tree/db/pool`, {}, 10);
    this.texts.set(`${part}/limits/older`, '500').set(`${part}/tree/db/pool`, '10');
  }

  /** Both the subject and the group have the name of the part. */
  private async bindTokens(part: Part): Promise<void> {
    const rules = [`${part}/`, 'leased/', 'locks/'].map((prefix) => ({ prefix, access: 'write' }));
    for (const kind of ['subject', 'group']) {
      await this.node.send(
        'POST',
        '/token',
        {},
        { name: `${part}-${kind}`, rules, binding: { issuer: 'sso', [kind]: part } },
      );
    }
    for (const claims of [{ sub: part }, memberOf(part)]) {
      await this.record({ method: 'GET', path: '/token/self', headers: {}, claims });
    }
  }

  /** A member of the group owns the lease and the remembered results. The last five writes fail, each for another reason. */
  private async writeBatch(part: Part): Promise<void> {
    const post = { method: 'POST', headers: {}, claims: memberOf(part) };
    const granted = await ask(this.node, { ...post, path: '/lease', body: '{"ttl":"24h"}' }, this.issuer);
    const { lease } = granted.answer as { lease: string };
    const key = `${part}/limits/batch`;
    const written = [
      { key, value: 1 },
      { key: `${part}/batch`, ...bytes },
      { key: `leased/${part}-bytes`, ...bytes, lease },
      { key: `leased/${part}-bytes-ttl`, ...bytes, ttl: '24h' },
    ];
    const operations = [
      ...written.map((write) => ({ op: 'put', ...write })),
      { op: 'put', key: `${part}/deleted`, value: 1 },
      { op: 'delete', key: `${part}/deleted` },
      { op: 'put', key, value: 2, ifRevision: 0 },
      { op: 'put', key, value: 500 },
      { op: 'put', key: 'forbidden', value: 2 },
      { op: 'put', key, value: 2, lease: '00000000000001' },
      { op: 'delete', key, lock: `locks/${part}`, fence: 1 },
    ];
    const headers = { 'idempotency-key': `batch-${part}` };
    await this.record({ ...post, path: '/batch', body: JSON.stringify({ operations }), headers });
    await this.record({ ...post, path: `/lease/${lease}/keepalive` });
    written.forEach((write) => this.texts.set(write.key, JSON.stringify(write.value)));
  }

  private async record(request: KeyedRequest): Promise<void> {
    this.requests.push(await ask(this.node, request, this.issuer));
  }
}

function memberOf(group: string): KeyedRequest['claims'] {
  return { sub: 'member', groups: [group] };
}
