import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from '@jest/globals';
import { startNode } from 'raftdb';
import { RaftdbClient } from 'raftdb-client';
import { TestServer } from 'raftdb-client/testing';
import { endOf, startIn } from '../raftctl.js';
import type { Run } from '../raftctl.js';

export const clientTargets = ['a node', 'the test server'] as const;

const rootSecret = 'ab'.repeat(32);

interface Options {
  readonly requiresTokens?: boolean;
  readonly encryptionKey?: string;
}

/** The node for the program of a release. It starts through the built package, and runs for all tests of a `describe` block. */
export class ProgramNode {
  /** For temporary files. */
  folder: string;
  private node: Awaited<ReturnType<typeof startNode>>;
  private readonly token: string | undefined;

  constructor({ requiresTokens = false, encryptionKey }: Options = {}) {
    this.token = requiresTokens ? `root.${rootSecret}` : undefined;
    beforeAll(async () => {
      this.folder = await mkdtemp(join(tmpdir(), 'raftdb-released-'));
      const rootTokenFile = join(this.folder, 'root');
      await writeFile(rootTokenFile, rootSecret, { mode: 0o600 });
      const encryptionKeyFile = join(this.folder, 'data-keys');
      await writeFile(encryptionKeyFile, encryptionKey ?? '', { mode: 0o600 });
      this.node = await startNode({
        dialBackoffMaxMs: 10,
        ...(requiresTokens && { rootTokenFile }),
        ...(encryptionKey !== undefined && { encryptionKeyFile }),
      });
    });
    afterAll(async () => {
      await this.node.stop();
      await rm(this.folder, { recursive: true });
    });
  }

  get url(): string {
    return this.node.url;
  }

  /** @returns The fields of the JSON response, and its `status`. */
  async request<Fields = Record<string, unknown>>(
    method: string,
    path: string,
    body?: unknown,
    token: string | null = this.token ?? null,
  ): Promise<Fields> {
    const headers = token === null ? undefined : { authorization: `Bearer ${token}` };
    const response = await fetch(this.url + path, { method, headers, body: JSON.stringify(body) });
    return { ...((await response.json()) as Fields), status: response.status };
  }

  raftctl(...args: readonly string[]): Promise<Run> {
    const credentials = this.token === undefined ? null : { RAFTDB_TOKEN: this.token };
    return endOf(startIn(this.folder, args, { RAFTDB_ENDPOINTS: this.url, ...credentials }));
  }

  async withClient(
    target: (typeof clientTargets)[number],
    work: (store: RaftdbClient) => Promise<void>,
  ): Promise<void> {
    const server = target === 'the test server' ? await TestServer.start() : null;
    const store = new RaftdbClient(server?.options() ?? { endpoints: this.url, token: this.token });
    try {
      await work(store);
    } finally {
      await store.close();
      await server?.stop();
    }
  }
}

/** Allows further fields. Unlike `toMatchObject`, it compares nested objects exactly, since they are stored values. */
export function expectFields(actual: unknown, fields: Record<string, unknown>): void {
  expect(actual).toEqual(expect.objectContaining(fields));
}
