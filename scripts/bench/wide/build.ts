import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type * as Library from '../../../packages/client/src/index.js';
import type { Count, Deleted, Written } from '../../../src/shared/protocol/answers.js';
import { freePorts } from '../../../test/support/ports.js';
import { builtClientUrl } from '../built-client.js';
import { programIn } from '../compare/builds.js';
import { RaftdbCluster } from '../systems/raftdb.js';
import { Api } from './api.js';
import type { Entry } from './inputs.js';
import { inParts, times } from './job.js';
import { Program } from './program.js';
import { read } from './requests.js';
import { Store } from './store.js';

/** Puts and gets through each interface before the first row, so that V8 has compiled their common path. */
const WARM_UP_CALLS = 1500;

interface Checkout {
  readonly name: string;
  readonly folder: string;
}

/** Three nodes, a client, raftctl and a proxy, all of one built checkout. */
export class Build extends Store {
  readonly name: string;
  readonly folder: string;
  readonly version: string;
  readonly ctl: Program;
  proxy: Api;
  client: Library.RaftdbClient;

  private constructor(
    { name, folder }: Checkout,
    readonly system: RaftdbCluster,
    /** The exports of its `raftdb-client`. */
    readonly library: typeof Library,
  ) {
    super();
    this.name = name;
    this.folder = resolve(folder);
    this.version = (JSON.parse(readFileSync(resolve(folder, 'package.json'), 'utf8')) as { version: string }).version;
    const raftctl = resolve(folder, 'packages', 'cli', 'dist', 'raftctl.js');
    this.ctl = new Program(process.execPath, () => [raftctl, '--endpoints', this.rest.url]);
  }

  static async start(checkout: Checkout): Promise<Build> {
    const library = (await import(builtClientUrl(checkout.folder))) as typeof Library;
    const build = new Build(checkout, await RaftdbCluster.start({ program: programIn(checkout.folder) }), library);
    await build.prepare([]);
    build.client = new library.RaftdbClient({ endpoints: await build.system.urls() });
    await build.startProxy();
    await build.warmUp();
    return build;
  }

  get(key: string): Promise<unknown> {
    return read(this.rest, key);
  }

  put(key: string, value: unknown): Promise<Written> {
    return this.rest.json('PUT', `/key/${key}`, value);
  }

  fill(entries: readonly Entry[]): Promise<void> {
    return inParts(entries, { size: 2000, callers: 2 }, (part) =>
      this.rest.json('POST', '/key?timeout=30s', Object.fromEntries(part)),
    );
  }

  async count(prefix: string, api = this.rest): Promise<number> {
    return (await api.json<Count>('GET', `/key?prefix=${prefix}&countOnly=true&level=consistent`)).count;
  }

  async clear(prefix: string, api = this.rest): Promise<number> {
    return (await api.json<Deleted>('DELETE', `/key?prefix=${prefix}&timeout=30s`)).deleted;
  }

  override async stop(): Promise<void> {
    await this.client.close();
    await super.stop();
  }

  /** The proxy ends with this process. */
  private async startProxy(): Promise<void> {
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const { stderr } = this.ctl.start(['proxy', '--listen', address]);
    const [said] = (await Promise.race([once(stderr, 'data'), once(stderr, 'end')])) as unknown[];
    assert.match(String(said), /Listening/);
    this.proxy = new Api(`http://${address}`);
  }

  private warmUp(): Promise<void> {
    const keys = times(WARM_UP_CALLS, (index) => `warm-up/${index % 16}`);
    return inParts(keys, { size: 1, callers: 16 }, async ([key = '']) => {
      for (const api of [this.rest, this.proxy]) {
        await api.json('PUT', `/key/${key}`, key);
        await read(api, key);
      }
      await this.client.put(key, key);
      await this.client.get(key, { level: 'consistent' });
    });
  }
}
