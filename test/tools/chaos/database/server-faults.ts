import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Client } from 'pg';
import { pick, spread } from '../../../support/draw.js';
import { postgresProgram } from '../../../support/postgres/postgres-program.js';
import type { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { serverFaults } from '../fault-kinds.js';
import type { FaultKind, ServerFaultKind } from '../fault-kinds.js';
import type { Fault, FaultDraw } from '../faults.js';
import { pickVictim } from '../pick-victim.js';
import type { ChaosDatabase } from './chaos-database.js';

type Effect = Pick<Fault, 'text' | 'begin' | 'end'> & Partial<Pick<Fault, 'holdMs'>>;
type Draw = FaultDraw & Pick<ChaosDatabase, 'server' | 'standby' | 'pooler' | 'disks'>;

/** Settings for the sake of other applications. The delay makes a crash lose every commit that has not waited. */
const reloads: readonly Readonly<Record<string, string>>[] = [
  { synchronous_commit: 'off', wal_writer_delay: '10s' },
  { synchronous_commit: 'local' },
  { fsync: 'off' },
  { full_page_writes: 'off' },
  { statement_timeout: '3ms' },
  { default_transaction_read_only: 'on' },
  { default_transaction_isolation: 'serializable' },
  { ssl: 'off' },
];

/** How maintenance fails by itself: a deadlock, or a schema that a rejoining node renames. */
const lostRaces = /deadlock detected|does not exist|tuple concurrently updated/;

const effects: Readonly<Record<ServerFaultKind, (draw: Draw) => Promise<Effect | null> | Effect | null>> = {
  'server-stop': ({ server }) => ({
    text: 'the Postgres server is stopped',
    begin: () => server.pause(),
    end: () => server.resume(),
  }),
  'server-crash': ({ server }) => ({
    text: 'the Postgres server crashes',
    begin: () => server.crash(),
    end: () => server.resume(),
  }),
  'server-sessions': (draw) => {
    const id = pickVictim(draw).id;
    const begin = (): Promise<void> => draw.server.endSessions(`raftdb_${id}`);
    return { text: `the backends of ${id} are terminated`, holdMs: 0, begin, end: () => undefined };
  },
  'server-cancel': ({ server }) => repeating('statements are cancelled', () => server.cancelStatements()),
  'server-reload': reloading,
  'server-vacuum': vacuuming,
  'server-reindex': (draw) => {
    const sql = `REINDEX SCHEMA ${draw.random.chance(0.3) ? 'CONCURRENTLY ' : ''}raftdb_${pickVictim(draw).id}`;
    return repeating(sql, () => maintain(draw.server.query(sql)));
  },
  'server-dump': ({ server }) => repeating('pg_dump', () => maintain(dump(server))),
  'server-failover': failingOver,
  'server-pooler': pausingPooler,
  'server-full': fillingDisk,
};

export function isServerFault(kind: FaultKind): kind is ServerFaultKind {
  return kind in serverFaults;
}

/** Draws what happens to the Postgres server; null where the kind cannot happen at present. */
export async function drawServerFault(kind: ServerFaultKind, draw: FaultDraw): Promise<Fault | null> {
  const { database } = draw.cluster.plan;
  if (database === null) {
    return null;
  }
  const { server, standby, pooler, disks } = database;
  const effect = await effects[kind]({ ...draw, server, standby, pooler, disks });
  return effect && { kind, holdMs: spread(draw.random, { from: 500, to: draw.holdMsMax }), ...effect };
}

/** An effect that does something again and again. Its end reports an error. */
function repeating(text: string, work: () => Promise<unknown>): Effect {
  const ended = new AbortController();
  let loop: Promise<void> | undefined;
  return {
    text,
    begin: () => {
      loop = (async () => {
        while (!ended.signal.aborted) {
          await work();
          await sleep(20);
        }
      })();
      loop.catch(() => undefined);
    },
    end: () => {
      ended.abort();
      return loop;
    },
  };
}

async function maintain(work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!lostRaces.test(String(error))) {
      throw error;
    }
  }
}

function dump({ url }: PostgresServer): Promise<unknown> {
  return promisify(execFile)(postgresProgram('pg_dump'), ['--dbname', url, '--file', '/dev/null']);
}

/** A starting node exits on weak settings and without TLS, as the manual says, so these wait until none starts. */
async function reloading({ random, server, cluster }: Draw): Promise<Effect | null> {
  const settings = pick(random, reloads);
  const crashes = random.chance(0.5);
  if (!(await cluster.hasStarted())) {
    return null;
  }
  const former = Object.fromEntries(Object.keys(settings).map((name) => [name, name === 'ssl' ? 'on' : null]));
  return {
    text: `a reload with ${JSON.stringify(settings)}${crashes ? ', and then a crash' : ''}`,
    begin: () => server.reload(settings),
    end: async () => {
      if (crashes) {
        await server.crash();
        await server.resume();
      }
      await server.reload(former);
    },
  };
}

/** `VACUUM FULL` waits behind a transaction that has read a table, as `pg_dump` does, and the node waits behind both. */
function vacuuming(draw: Draw): Effect {
  const { random, server } = draw;
  const table = `raftdb_${pickVictim(draw).id}.${pick(random, ['log_batch', 'hard_state', 'store_owner', 'snapshot_chunk'])}`;
  const sql = random.chance(0.3) ? 'VACUUM FULL' : `VACUUM FULL ${table}`;
  let reader: Client | undefined;
  const vacuum = repeating(`${sql} behind a reader of ${table}`, () => maintain(server.query(sql)));
  return {
    text: vacuum.text,
    begin: async () => {
      reader = await server.connect();
      await maintain(reader.query(`BEGIN; SELECT count(*) FROM ${table}`));
      await vacuum.begin();
    },
    end: async () => {
      await reader?.end();
      await vacuum.end();
    },
  };
}

/** In half of the draws the standby is away first, and the commits that wait for it are cancelled. */
function failingOver({ random, server, standby }: Draw): Effect {
  if (random.chance(0.5)) {
    return {
      text: 'the standby replaces the primary',
      holdMs: 0,
      begin: () => standby.failOver(),
      end: () => undefined,
    };
  }
  const cancelling = repeating(
    'commits that wait for the standby are cancelled, and then it replaces the primary',
    () => server.cancelStatements("wait_event = 'SyncRep'"),
  );
  return {
    text: cancelling.text,
    begin: async () => {
      await standby.stop();
      await cancelling.begin();
    },
    end: async () => {
      await cancelling.end();
      await standby.failOver();
    },
  };
}

function pausingPooler({ random, server, pooler }: Draw): Effect | null {
  if (pooler === null) {
    return null;
  }
  const end = (): void => {
    pooler.resume();
  };
  if (random.chance(0.5)) {
    return { text: 'the pooler freezes', begin: pooler.freeze.bind(pooler), end };
  }
  return {
    text: 'the pooler is paused for a restart of the server',
    begin: async () => {
      pooler.pause();
      await server.pause();
      await server.resume();
    },
    end,
  };
}

/** Either server may have ended by the time that there is space again. */
function fillingDisk({ random, server, standby, disks }: Draw): Effect | null {
  if (disks.count === 0) {
    return null;
  }
  const hitsWal = random.chance(0.3);
  return {
    text: `the disk of the server is filled${hitsWal ? ', and it needs a new WAL segment' : ''}`,
    begin: async () => {
      await disks.fill(server.folder, 0);
      if (hitsWal) {
        await server.query('SELECT pg_switch_wal()').catch(() => undefined);
      }
    },
    end: async () => {
      await disks.free(server.folder);
      if (!(await standby.isStreaming())) {
        await Promise.all([server.crash(), standby.stop()]);
        await server.resume();
        await standby.resume();
      }
    },
  };
}
