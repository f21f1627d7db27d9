import { UsageError } from '../command.js';
import { base64, etcdPut } from '../load/requests.js';
import { startEtcd } from '../systems/etcd.js';
import type { EtcdCluster } from '../systems/etcd.js';
import type { Entry } from './inputs.js';
import { inParts } from './job.js';
import { Program } from './program.js';
import { Store } from './store.js';

/** The default of etcd's `--max-txn-ops`. */
const OPERATIONS_MAX = 128;

/** The fields of the gateway's responses. It sends 64-bit numbers as strings, and omits zero, false and empty lists. */
export interface EtcdResponse {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly { readonly value: string }[];
  readonly count?: string;
  readonly deleted?: string;
  readonly succeeded?: boolean;
  readonly ID?: string;
  readonly key?: string;
  readonly result?: { readonly TTL?: string; readonly events?: readonly { readonly kv: { readonly value: string } }[] };
}

export class EtcdStore extends Store {
  readonly name = 'etcd';
  readonly ctl = new Program('etcdctl', () => ['--endpoints', this.rest.url, '--command-timeout', '60s']);

  private constructor(readonly system: EtcdCluster) {
    super();
  }

  /** @throws UsageError where etcd is not on the PATH. */
  static async start(): Promise<EtcdStore> {
    const system = await startEtcd();
    if (system === null) {
      throw new UsageError('wide needs etcd and etcdctl on the PATH');
    }
    return new EtcdStore(system);
  }

  /** @param path - Below `/v3/`. */
  call(path: string, body: object): Promise<EtcdResponse> {
    return this.rest.json('POST', `/v3/${path}`, body);
  }

  async write(path: string, body: object): Promise<{ readonly revision: number }> {
    return { revision: Number((await this.call(path, body)).header.revision) };
  }

  /** @param range - The fields of a request to `kv/range`. */
  async values(range: object): Promise<string[]> {
    return ((await this.call('kv/range', range)).kvs ?? []).map(({ value }) => fromBase64(value));
  }

  async get(key: string, options: object = {}): Promise<string | undefined> {
    return (await this.values({ key: base64(key), ...options }))[0];
  }

  put(key: string, value: string): Promise<{ readonly revision: number }> {
    return this.write('kv/put', etcdPut(key, value));
  }

  fill(entries: readonly Entry[]): Promise<void> {
    return inParts(entries, { size: OPERATIONS_MAX, callers: 8 }, (part) => this.call('kv/txn', etcdPuts(part)));
  }

  async count(prefix: string): Promise<number> {
    return Number((await this.call('kv/range', { ...rangeOf(prefix), count_only: true })).count ?? 0);
  }

  async clear(prefix: string): Promise<number> {
    return Number((await this.call('kv/deleterange', rangeOf(prefix))).deleted ?? 0);
  }
}

/** @param prefix - Ends with a slash, after which `0` is the next character. */
export function rangeOf(prefix: string): object {
  return { key: base64(prefix), range_end: base64(`${prefix.slice(0, -1)}0`) };
}

export function etcdPuts(entries: readonly Entry[]): object {
  return { success: entries.map((entry) => ({ requestPut: etcdPut(...entry) })) };
}

export function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString();
}
