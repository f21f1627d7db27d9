import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { DataSource } from 'typeorm';
import type { LogStore, LogWrite, StoredLog } from '../../../src/consensus/ports/log-store.port.js';
import type { NodeId } from '../../../src/raft/index.js';
import type { EntryBatch } from '../../../src/storage/sql/batch-codec.js';
import type { LogRepository, OpenedLog } from '../../../src/storage/sql/log.repository.js';
import { NodeTables } from '../../../src/storage/sql/node-tables.js';
import { SqlLogStore } from '../../../src/storage/sql/sql-log-store.js';
import { StorageClient } from '../../../src/storage/sql/storage-client.js';
import { SqliteLogRepository } from '../../../src/storage/sqlite/sqlite-log.repository.js';
import { TailGuard } from '../../../src/storage/sqlite/tail-guard.js';
import { answerCall } from '../../../src/storage/sql/table-calls.js';
import type { CallName, CallResult, CallValues } from '../../../src/storage/sql/table-calls.js';
import { openSession, sqliteLogOptions } from '../../../src/storage/sqlite/connect-sqlite.js';
import { InMemoryDisk } from '../../support/storage/in-memory-stores.js';
import { append, entries, entry, hardState, places } from '../../support/storage/samples.js';
import { watchDrivers, watchStatements } from '../../support/storage/watch-statements.js';
import type { AroundStatement } from '../../support/storage/watch-statements.js';

/** Files take their time on a busy machine. */
/** One step of each kind; in between the log has batches of several entries. */
const steps: readonly { readonly what: string; readonly run: (log: LogStore) => Promise<void> }[] = [
  step('first entries', append(entries({ first: 1, last: 4 }), hardState(1, 0, 'n1'))),
  step('more entries', append(entries({ first: 5, last: 9 }), hardState(1, 4, 'n1'))),
  step('a conflict in a batch', append(entries({ first: 7, last: 7, term: 2 }), hardState(2, 6, 'n2'))),
  step('a conflict between batches', append(entries({ first: 7, last: 12, term: 3 }), hardState(3, 8, 'n1'))),
  step('hard state alone', append([], hardState(4, 12))),
  { what: 'a compaction', run: (log) => log.compact(6) },
  step('a snapshot in place of the log', { reset: { index: 40, term: 4 }, entries: [], hardState: hardState(4, 40) }),
  step('entries after the snapshot', append(entries({ first: 41, last: 43, term: 4 }), hardState(4, 41))),
  step('a second snapshot and entries', {
    reset: { index: 60, term: 4 },
    entries: entries({ first: 61, last: 62, term: 4 }),
    hardState: hardState(5, 61, 'n3'),
  }),
  step('a conflict after a snapshot', append(entries({ first: 62, last: 62, term: 5 }), hardState(5, 61, 'n3'))),
  {
    what: 'a later epoch with its first entry',
    run: (log) => log.setClusterId('c1.2-0a', append(entries({ first: 63, last: 63, term: 6 }), hardState(6, 61))),
  },
];

function step(what: string, write: LogWrite) {
  return { what, run: (log: LogStore) => log.write(write) };
}

function summary({ entries: stored, hardState: state, identity }: StoredLog): string {
  return `${places(stored)} ${JSON.stringify(state)} ${identity.nodeId} ${identity.clusterId ?? ''}`;
}

/** Reaches the tables of a log that has no snapshots beside it. */
class LogAlone extends StorageClient {
  constructor(private readonly log: LogRepository) {
    super({ onWarning: () => undefined, onFailure: () => undefined });
  }

  protected connect(nodeId: NodeId, take: (batch: EntryBatch) => void): Promise<OpenedLog> {
    return this.log.open(nodeId, take);
  }

  protected ask<Name extends CallName>(name: Name, values: CallValues<Name>): Promise<CallResult<Name>> {
    return answerCall(
      new NodeTables(this.log, null as never, { listSetAside: () => Promise.resolve([]) }),
      name,
      values,
    );
  }

  protected disconnect(): Promise<void> {
    return this.log.close();
  }
}

describe('a log that is opened after a crash', () => {
  let root: string;
  let dataSources: DataSource[];
  let unwatch: () => void;

  beforeAll(() => {
    unwatch = watchDrivers();
  });

  afterAll(() => {
    unwatch();
  });

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'raftdb-crash-'));
    dataSources = [];
  });

  afterEach(async () => {
    await Promise.all(dataSources.filter((source) => source.isInitialized).map((source) => source.destroy()));
    rmSync(root, { recursive: true, force: true });
  });

  /** A log store on its own. */
  async function storeIn(directory: string) {
    const session = await openSession(sqliteLogOptions(directory));
    dataSources.push(session.dataSource);
    const guard = new TailGuard(join(directory, 'log.db'), false, () => undefined);
    return {
      log: new SqlLogStore(new LogAlone(new SqliteLogRepository(session, guard))),
      dataSource: session.dataSource,
    };
  }

  /** What a crash would leave of `live` is copied before each statement. */
  function copying(keep: (directory: string, sql: string) => void): AroundStatement {
    return (send, sql) => {
      const directory = mkdtempSync(join(root, 'copy-'));
      cpSync(join(root, 'live'), directory, { recursive: true });
      keep(directory, sql);
      return send();
    };
  }

  it.each([
    { batches: 520, bytes: 10, transactions: 2 },
    { batches: 5, bytes: 2 ** 20, transactions: 3 },
  ])(
    'has $batches batches of $bytes bytes compacted in $transactions steps',
    async ({ batches, bytes, transactions }) => {
      const { log, dataSource } = await storeIn(root);
      await log.open('n1');
      await dataSource.query('PRAGMA synchronous = OFF');
      for (let index = 1; index <= batches; index += 1) {
        await log.write(append([{ ...entry(index), data: new Uint8Array(bytes) }], hardState(1)));
      }
      const statements: string[] = [];
      const record: AroundStatement = (send, sql) => {
        statements.push(sql);
        return send();
      };

      await watchStatements(record, () => log.compact(batches));

      expect(statements.filter((sql) => sql.startsWith('DELETE'))).toHaveLength(transactions);
      expect(await dataSource.query('SELECT 1 FROM log_batch')).toEqual([]);
    },
  );

  async function found(directory: string): Promise<string> {
    const { log } = await storeIn(directory);
    const stored = summary(await log.open('n1'));
    await log.close();
    return stored;
  }

  /** What a start finds after each step, by the store without a database. The compaction frees whole batches. */
  async function expectedStates(): Promise<string[]> {
    const disk = new InMemoryDisk();
    const states: string[] = [];
    let { log } = disk.start();
    states.push(summary(await log.open('n1')));
    for (const { run } of steps) {
      await run(log);
      log = disk.start().log;
      states.push(summary(await log.open('n1')));
    }
    return states;
  }

  it('holds all of a write or nothing of it, whichever statement the crash met', async () => {
    const states = await expectedStates();
    const copies: { readonly directory: string; readonly step: number; readonly sql: string }[] = [];
    const live = join(root, 'live');
    const { log } = await storeIn(live);
    await log.open('n1');
    const after: string[] = [];
    for (const [number, { run }] of steps.entries()) {
      const copy = copying((directory, sql) => copies.push({ directory, step: number, sql }));
      await watchStatements(copy, () => run(log));
      const directory = join(root, `after-${number}`);
      cpSync(live, directory, { recursive: true });
      after.push(await found(directory));
    }
    const wrong: string[] = [];
    for (const copy of copies) {
      const state = await found(copy.directory);
      if (state !== states[copy.step] && state !== states[copy.step + 1]) {
        wrong.push(`${steps[copy.step]?.what ?? ''} at "${copy.sql}": ${state}`);
      }
    }

    expect(wrong).toEqual([]);
    expect(after).toEqual(states.slice(1));
    expect(copies.length).toBeGreaterThan(50);
  });

  it('counts a start in one step', async () => {
    const copies: string[] = [];
    const copy = copying((directory) => copies.push(directory));
    const { identity } = await watchStatements(copy, async () => {
      const { log } = await storeIn(join(root, 'live'));
      return log.open('n1');
    });

    for (const directory of copies) {
      const { log: copied } = await storeIn(directory);
      const again = await copied.open('n1');
      const isFirst = again.identity.bootNumber === 1;
      expect(again.identity.bootNumber).toBe(isFirst ? 1 : 2);
      expect(again.identity.instanceId === identity.instanceId).toBe(!isFirst);
      await copied.close();
    }
  });

  it('without space for a write keeps what it has, and goes on when there is space again', async () => {
    const { log, dataSource } = await storeIn(join(root, 'live'));
    await log.open('n1');
    await log.write(append(entries({ first: 1, last: 3 }), hardState(1)));
    await dataSource.query('PRAGMA max_page_count = 1');
    const large = entries({ first: 4, last: 4 }).map((one) => ({ ...one, data: new Uint8Array(500_000) }));

    await expect(log.write(append(large, hardState(1)))).rejects.toMatchObject({ code: 'FULL', isOutage: true });
    await expect(log.write(append(entries({ first: 5, last: 5 })))).rejects.toMatchObject({ code: 'FULL' });

    await dataSource.query('PRAGMA max_page_count = 1000000');
    const again = await log.open('n1');
    await log.write(append(large));
    await log.close();
    expect(places(again.entries)).toBe('1@1 2@1 3@1');
    expect(await found(join(root, 'live'))).toContain('1@1 2@1 3@1 4@1');
  });
});
