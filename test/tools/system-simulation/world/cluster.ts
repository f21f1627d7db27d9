import { readFileSync } from 'node:fs';
import type { Change, Item, Page, Restored, WatchLine } from '../../../../src/api/answers.js';
import type { CreatedToken, TokenRule } from '../../../../src/api/tokens.js';
import { rootTokenFile } from './server.js';
import type { Server } from './server.js';

export const fullRules: readonly TokenRule[] = [
  { prefix: 'data/', access: 'write' },
  { prefix: 'locks/', access: 'write' },
];

/** One revision of a cluster. A restore replaces all keys by those that it puts. */
export interface Revision {
  readonly revision: number;
  readonly changes: readonly Change[];
  readonly isRestore: boolean;
}

const authorization = `Bearer root.${readFileSync(rootTokenFile, 'utf8').trim()}`;

/** One cluster from bootstrap to its loss, seen by the root token over a connection without faults. */
export class Cluster {
  /** Every revision so far: the truth that the checks compare with. */
  readonly log: Revision[] = [];
  /** The secrets by the names of their tokens. */
  readonly tokens = new Map<string, string>();
  /** Whether the requests of clients reach it. */
  isReachable = false;
  private isStopped = false;
  private onGone: ((revision: number) => void) | undefined;

  /** @param generation - The number of clusters before this one. */
  constructor(
    readonly server: Server,
    readonly generation: number,
    private readonly onChange: (cluster: Cluster, change: Change) => void,
  ) {}

  async provision(tokenNames: readonly string[]): Promise<void> {
    for (const name of tokenNames) {
      this.tokens.set(name, (await this.json<CreatedToken>('POST', '/token', { name, rules: fullRules })).token);
    }
    this.observe();
  }

  pathOfToken(name: string): string {
    return `/token/${this.tokens.get(name)?.split('.')[0] ?? ''}`;
  }

  /**
   * @param onRestored - Called before the log shows any later change.
   * @returns Whether the cluster accepted the backup. A full store can refuse it.
   */
  async restore(backup: Buffer, onRestored: () => void): Promise<boolean> {
    const changes: Change[] = [];
    this.onGone = (revision) => {
      this.onGone = undefined;
      this.log.push({ revision, changes, isRestore: true });
      onRestored();
    };
    const { status, body } = await this.call('POST', '/restore', backup);
    if (status !== 200) {
      this.onGone = undefined;
      return false;
    }
    const { revision } = JSON.parse(body.toString()) as Restored;
    const { items } = await this.json<Page>('GET', `/key?prefix=&revision=${revision}`);
    changes.push(...items.map((item) => ({ type: 'put' as const, ...item })));
    return true;
  }

  /** The keys under a prefix at a revision, according to the log. */
  itemsAt(prefix: string, revision = Infinity): Map<string, Item> {
    const items = new Map<string, Item>();
    for (const { changes, isRestore } of this.log.filter((entry) => entry.revision <= revision)) {
      if (isRestore) {
        items.clear();
      }
      for (const change of changes.filter(({ key }) => key.startsWith(prefix))) {
        if (change.type === 'put') {
          items.set(change.key, change);
        } else {
          items.delete(change.key);
        }
      }
    }
    return items;
  }

  /** @throws Unless the request succeeds. */
  async json<Body>(method: string, path: string, sent?: unknown): Promise<Body> {
    const { status, body } = await this.call(method, path, sent === undefined ? null : JSON.stringify(sent));
    if (status >= 300) {
      throw new Error(`${method} ${path} failed: ${body.toString()}`);
    }
    return JSON.parse(body.toString()) as Body;
  }

  call(method: string, path: string, body: string | Buffer | null = null): Promise<{ status: number; body: Buffer }> {
    return new Promise((resolve, reject) => {
      const pieces: Buffer[] = [];
      let status = 0;
      this.server.send(
        { method, path, headers: { authorization }, body },
        {
          head: (given) => (status = given),
          data: (bytes) => pieces.push(bytes),
          end: () => {
            resolve({ status, body: Buffer.concat(pieces) });
          },
          fail: reject,
        },
      );
    });
  }

  async stop(): Promise<void> {
    this.isReachable = false;
    this.isStopped = true;
    await this.server.stop();
  }

  private observe(): void {
    let rest = '';
    const end = (): void => {
      if (!this.isStopped) {
        throw new Error('The watch that records the log has ended.');
      }
    };
    const data = (bytes: Buffer): void => {
      const lines = (rest + bytes.toString()).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines.filter((text) => text !== '')) {
        this.record(JSON.parse(line) as WatchLine);
      }
    };
    const headers = { authorization, accept: 'application/x-ndjson' };
    const request = { method: 'GET', path: '/watch?since=0', headers, body: null };
    this.server.send(request, { head: () => undefined, data, end, fail: end });
  }

  private record(line: WatchLine): void {
    if (line.event === 'gone') {
      if (this.onGone === undefined) {
        throw new Error('The watch that records the log has missed changes.');
      }
      this.onGone(line.revision);
    } else if (line.event === 'change') {
      this.log.push({ revision: line.revision, changes: line.changes, isRestore: false });
      for (const change of line.changes) {
        this.onChange(this, change);
      }
    }
  }
}
