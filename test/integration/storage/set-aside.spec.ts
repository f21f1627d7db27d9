import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import type { StoredIdentity } from '../../../src/consensus/ports/log-store.port.js';
import { setAside } from '../../../src/storage/set-aside.js';
import { connectSqlite } from '../../../src/storage/sqlite/connect-sqlite.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresFixture } from '../../support/storage/postgres-fixture.js';

/** Opens the data of n1 as a start does, and lets go of them. @returns Whose they are and which start it is. */
async function openFiles(dataDir: string): Promise<{ instanceId: string; bootNumber: number }> {
  const stores = await connectSqlite(dataDir, () => undefined);
  const { identity } = await stores.open('n1', () => undefined);
  await stores.close();
  return identity;
}

/** The same for data in a schema. */
async function openSchema(fixture: PostgresFixture): Promise<StoredIdentity> {
  const { client, log } = fixture.start();
  const { identity } = await log.open('n1');
  await client.close();
  return identity;
}

describe('files', () => {
  let dataDir: string;

  beforeEach(() => {
    dataDir = mkdtempSync(join(tmpdir(), 'raftdb-aside-'));
  });

  afterEach(() => {
    rmSync(dataDir, { recursive: true, force: true });
  });

  it('are moved, and the next start finds none', async () => {
    const before = await openFiles(dataDir);
    const folder = await setAside({ kind: 'sqlite', dataDir }, before.instanceId);
    const after = await openFiles(dataDir);
    expect(after.instanceId).not.toBe(before.instanceId);
    expect(after.bootNumber).toBe(1);
    expect(await openFiles(folder)).toMatchObject({ instanceId: before.instanceId, bootNumber: 2 });
  });

  it.each([0, 1, 2])('of which a crash has left %d moved follow with the next start', async (moved) => {
    const before = await openFiles(dataDir);
    const folder = join(dataDir, `removed-${before.instanceId}`);
    mkdirSync(`${folder}.unfinished`);
    for (const file of ['snapshot.db', 'log.db'].slice(0, moved)) {
      renameSync(join(dataDir, file), join(`${folder}.unfinished`, file));
    }
    expect((await openFiles(dataDir)).bootNumber).toBe(1);
    expect(existsSync(`${folder}.unfinished`)).toBe(false);
    expect(readdirSync(folder)).toEqual(expect.arrayContaining(['log.db', 'snapshot.db']));
    expect((await openFiles(folder)).instanceId).toBe(before.instanceId);
  });
});

describeWithPostgres('a schema', () => {
  let server: PostgresServer;
  let fixture: PostgresFixture;

  beforeAll(async () => {
    server = await PostgresServer.start({ settings: [] });
  });

  afterAll(async () => {
    await server.stop();
  });

  beforeEach(() => {
    fixture = new PostgresFixture(server);
  });

  afterEach(async () => {
    await fixture.remove();
  });

  it('is renamed, and the next start finds none', async () => {
    const identity = await openSchema(fixture);
    const place = await setAside(fixture.options, identity.instanceId);
    const schema = place.replace('schema ', '');
    expect(schema).toBe(`${fixture.schema}_removed_${identity.instanceId.slice(0, 12)}`);
    const second = await fixture.start().log.open('n1');
    expect(second.identity).toMatchObject({ bootNumber: 1 });
    expect(second.identity.instanceId).not.toBe(identity.instanceId);
    await server.dropSchema(schema);
  });

  it('is renamed once a server that was away is back, also where it had been renamed already', async () => {
    const identity = await openSchema(fixture);
    await server.pause();
    const waiting = setAside(fixture.options, identity.instanceId);
    await server.resume();
    const place = await waiting;
    expect(await setAside(fixture.options, identity.instanceId)).toBe(place);
    const schema = place.replace('schema ', '');
    expect(await server.query('SELECT nspname FROM pg_namespace WHERE nspname = $1', [schema])).toHaveLength(1);
    await server.dropSchema(schema);
  });

  it('stays where it is while the server is away for longer than a statement may take', async () => {
    const identity = await openSchema(fixture);
    await server.pause();
    const options = { ...fixture.options, timeoutMs: 500 };
    await expect(setAside(options, identity.instanceId)).rejects.toMatchObject({ code: 'DISCONNECTED' });
    await server.resume();
    expect((await fixture.start().log.open('n1')).identity).toMatchObject({ ...identity, bootNumber: 2 });
  });
});
