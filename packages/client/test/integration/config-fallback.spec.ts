import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import * as fc from 'fast-check';
import { z } from 'zod';
import { startNode } from '../../../../src/index.js';
import type { RunningNode } from '../../../../src/index.js';
import { until } from '../../../../test/support/eventually.js';
import { hasCode, RaftdbClient } from '../../src/index.js';
import { LiveConfig } from '../../src/nestjs/index.js';

const historyBytesMax = 64 * 1024;

/** The store cannot check the refinement. */
const schema = z.object({ min: z.int(), max: z.int() }).refine(({ min, max }) => min <= max);
type Pool = z.infer<typeof schema>;

class Settings extends LiveConfig<Pool> {}

const step = fc.record({
  kind: fc.constantFrom('valid', 'invalid', 'invalid', 'typo', 'delete', 'deletePrefix', 'rollback', 'churn'),
  number: fc.nat(1000),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** Newest first; undefined is a deletion. */
type Versions = (Pool | undefined)[];

let folder: string;
let node: RunningNode;
let admin: RaftdbClient;
let reader: RaftdbClient;

beforeAll(async () => {
  jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
  folder = mkdtempSync(join(tmpdir(), 'raftdb-fallback-'));
  const [rootTokenFile, secret] = [join(folder, 'root-token'), '0123456789abcdef'.repeat(4)];
  writeFileSync(rootTokenFile, secret);
  node = await startNode({ rootTokenFile, historyBytesMax, dialBackoffMaxMs: 10 });
  admin = new RaftdbClient({ endpoints: node.url, token: `root.${secret}`, timeoutMs: 120_000 });
  const body = { name: 'reader', rules: [{ access: 'read', prefix: 'config/' }] };
  const { token } = await admin.request<{ token: string }>('POST', '/token', { body });
  reader = new RaftdbClient({ endpoints: node.url, token });
});

afterAll(async () => {
  await Promise.all([admin.close(), reader.close()]);
  await node.stop();
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

it('starts a replica with a read-only token on the newest valid one of the last ten versions', async () => {
  const depths = new Set<number>();
  const refusal = expect.stringMatching(/is invalid|was deleted/);
  let runs = 0;
  const property = fc.property(fc.array(step, { maxLength: 16, size: 'max' }), async (steps) => {
    const key = `config/${(runs += 1)}/pool`;
    const versions: Versions = [];
    await admin.publishSchema({ key }, schema);
    for (const each of steps) {
      versions.unshift(...(await perform(each, key, versions)));
      const depth = versions.findIndex((version) => version !== undefined && version.min <= version.max);
      depths.add(depth);
      expect(await startReplica(key)).toEqual(
        depth === -1 || depth >= 10
          ? refusal
          : { values: versions[depth], withheldKeys: depth === 0 ? undefined : [key] },
      );
    }
    await admin.deleteSchema({ key });
  });
  await fc.assert(property, { seed: 1, numRuns: 25 });
  expect([...depths]).toEqual(expect.arrayContaining([-1, 0, 1, 9, 10]));
});

/** @returns The versions that the step has added. */
async function perform({ kind, number }: Step, key: string, versions: Versions): Promise<Versions> {
  switch (kind) {
    case 'valid':
      return write(key, [{ min: 0, max: number }]);
    case 'invalid':
      return write(
        key,
        Array.from({ length: 1 + (number % 6) }, (_, index) => ({ min: index, max: -1 })),
      );
    case 'typo':
      // oxlint-disable-next-line jest/no-conditional-expect -- only this kind of step is refused
      await expect(admin.put(key, { min: 0, max: 1, mxa: 2 })).rejects.toMatchObject({ code: 'SCHEMA_VIOLATION' });
      return [];
    case 'delete':
    case 'deletePrefix':
      await (kind === 'delete' ? admin.delete(key) : admin.deletePrefix(key, { literal: true }));
      return versions[0] === undefined ? [] : [undefined];
    case 'rollback':
      return versions.length === 0 ? [] : rollBack(key, number);
    case 'churn':
      await eraseSharedHistory();
      return [];
  }
}

async function write(key: string, documents: Pool[]): Promise<Versions> {
  for (const document of documents) {
    await admin.put(key, document);
  }
  return documents.reverse();
}

async function rollBack(key: string, number: number): Promise<Versions> {
  const documents: Pool[] = [];
  for await (const { value } of admin.history<Pool>(key)) {
    documents.push(...(value === undefined ? [] : [value]));
  }
  return write(key, documents.splice(number % documents.length, 1));
}

async function eraseSharedHistory(): Promise<void> {
  const { revision } = await admin.put('other', 0);
  await until(async () => {
    for (const letter of 'abc') {
      await admin.put('other', letter.repeat(historyBytesMax / 2));
    }
    return hasCode(await admin.get('other', { revision }).catch((error: unknown) => error), 'REVISION_GONE');
  });
}

/** @returns The error's text if it does not start. */
async function startReplica(key: string): Promise<object | string> {
  try {
    const settings = await Settings.provide({ key, schema, timeoutMs: 120_000 }).useFactory(reader);
    const { values, status } = settings;
    settings.onApplicationShutdown();
    return { values, withheldKeys: status.withheldKeys };
  } catch (error) {
    return String(error);
  }
}
