import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from '@jest/globals';
import { exactJson, RaftdbClient } from '../../../packages/client/src/index.js';
import type { CreatedToken, TokenRule } from '../../../src/shared/protocol/tokens.js';
import { patienceMs } from '../eventually.js';
import { FreshBrowser } from './browser.js';
import { Failpoints } from '../cluster/failpoints.js';
import { ProcessCluster, quickBootstrap, stableLeader } from '../cluster/process-cluster.js';
import { ConsolePage } from './console-page.js';

const secret = '0123456789abcdef'.repeat(4);
export const rootToken = `root.${secret}`;
export const mebibyte = 1024 * 1024;

/** The browser resolves it to the loopback address, but gives its pages no secure context. */
export const insecureHost = 'console.internal';

export function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => prefix + String(index).padStart(5, '0'));
}

interface ConsoleClusterOptions {
  /** Further flags for the nodes, read when they start. */
  readonly flags?: () => readonly string[];
  /** Three nodes that can elect a leader, instead of a stable leader and the follower that serves the console. */
  readonly hasFailover?: boolean;
  readonly nodeCount?: number;
  /** Whether {@link ConsoleCluster.failpoints} has an effect. */
  readonly hasFailpoints?: boolean;
  /** Further flags for the browser, read when it starts. */
  readonly browserFlags?: () => readonly string[];
}

/** Nodes that require tokens and a browser, shared by the tests of the enclosing suite. */
export class ConsoleCluster {
  nodes: ProcessCluster;
  client: RaftdbClient;
  /** Does not parse values. */
  exactClient: RaftdbClient;
  private browser: FreshBrowser;
  private folder: string;
  private readonly tabs: ConsolePage[] = [];

  constructor(options: ConsoleClusterOptions = {}) {
    const { flags = () => [], browserFlags = () => [], hasFailover = false, hasFailpoints = false } = options;
    beforeAll(async () => {
      this.folder = await mkdtemp(join(tmpdir(), 'raftdb-console-'));
      await writeFile(join(this.folder, 'root'), secret, { mode: 0o600 });
      const nodeFlags = [
        `--root-token-file=${join(this.folder, 'root')}`,
        `--store-bytes-max=${12 * mebibyte}`,
        `--history-bytes-max=${4 * mebibyte}`,
        // A busy machine must not start elections of its own.
        ...(hasFailover ? ['--election-timeout-ms=3000'] : [...stableLeader, ...quickBootstrap]),
        ...flags(),
      ];
      this.nodes = await ProcessCluster.start(options.nodeCount ?? (hasFailover ? 3 : 2), nodeFlags, {
        env: (id) => (hasFailpoints ? this.failpoints(id).environment : {}),
      });
      // The console reads the serving node's own state, which has a write once that node has acknowledged it.
      const access = { endpoints: this.url, token: rootToken, timeoutMs: patienceMs };
      this.client = new RaftdbClient(access);
      this.exactClient = new RaftdbClient({ ...access, json: exactJson });
      const names = `MAP ${insecureHost} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`;
      this.browser = await FreshBrowser.start([
        `--host-resolver-rules=${names}`,
        '--no-proxy-server',
        ...browserFlags(),
      ]);
    });
    afterEach(async () => {
      const tabs = this.tabs.splice(0);
      await Promise.all(tabs.map(({ page }) => page.close()));
      expect(tabs.flatMap(({ faults }) => faults)).toEqual([]);
    });
    afterAll(async () => {
      await this.nodes.destroy();
      await this.client.close();
      await this.exactClient.close();
      await this.browser.stop();
      await rm(this.folder, { recursive: true, force: true });
    });
  }

  /** The node that serves the console. */
  get url(): string {
    return this.nodes.node('node02').url;
  }

  failpoints(id: string): Failpoints {
    return new Failpoints(join(this.folder, id));
  }

  /** Opens a new tab, without signing in. */
  async visit(url = `${this.url}/ui`): Promise<ConsolePage> {
    const tab = new ConsolePage(await this.browser.context.newPage());
    this.tabs.push(tab);
    await tab.page.setViewportSize({ width: 1280, height: 800 });
    await tab.page.goto(url);
    return tab;
  }

  async open(route: string, token = rootToken): Promise<ConsolePage> {
    const tab = await this.visit(`${this.url}/ui/#/${route}`);
    await tab.signIn(token);
    await tab.button('Sign out').waitFor();
    return tab;
  }

  createToken(name: string, rules: readonly TokenRule[], ttl?: string): Promise<CreatedToken> {
    return this.client.request('POST', '/token', { body: { name, rules, ttl } });
  }

  /** The stored JSON text of a key. */
  async textOf(key: string): Promise<string> {
    return exactJson.stringify(await this.exactClient.get(key));
  }
}
