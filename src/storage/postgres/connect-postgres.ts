import type { ClientBase } from 'pg';
import { DataSource } from 'typeorm';
import type { DataSourceOptions } from 'typeorm';
import { asyncStandbyFault } from '../../shared/rules/async-standby.js';
import { bytes } from '../entities/bytes.js';
import { StorageError } from '../errors/storage.errors.js';
import { migrate } from '../sql/migrate.js';
import { logData, snapshotData } from '../sql/sql-session.js';
import { weakServer } from './durability-check.js';
import type { DurabilityCheck } from './durability-check.js';
import { openDataSource } from './open-data-source.js';
import type { OwnerEpoch } from './owner-epoch.js';
import { toPostgresError } from './postgres-error.js';
import { postgresLogOptions, postgresSnapshotOptions } from './postgres-options.js';
import type { PostgresOptions } from './postgres-options.js';
import { enterSchema, makeSchema, schemaExists } from './postgres-schema.js';
import { PostgresSession } from './postgres-session.js';
import { requireSessions } from './require-sessions.js';
import { takeLock } from './schema-locks.js';
import { configureSession } from './session-settings.js';
import { stopSampling } from './stop-sampling.js';

export interface PostgresSessions {
  readonly log: PostgresSession;
  readonly snapshots: PostgresSession;
  /** The settings and tables by which the server could lose commits. Empty at a start, which refuses them. */
  readonly weak: readonly string[];
}

/** The process that connects. */
interface Connecting {
  /** The name of the sessions at the server. */
  readonly name: string;
  /** Whether this process may have had sessions of this name: they are ended first, since they may hold the locks. */
  readonly areReplaced: boolean;
  /** Whether it has been the owner. It then needs sessions even on a weak server, to look for lost writes. */
  readonly isReconnect: boolean;
  readonly ownerEpoch: OwnerEpoch;
  readonly durability: DurabilityCheck;
}

/**
 * Connects twice, takes the locks of the schema, migrates its tables, and becomes their owner.
 *
 * @throws StorageError if the server or the schema cannot be used. Nothing stays connected then.
 */
export async function connectPostgres(
  options: PostgresOptions,
  { name, areReplaced, isReconnect, ownerEpoch, durability }: Connecting,
): Promise<PostgresSessions> {
  const opened: DataSource[] = [];
  const connect = async (dataSourceOptions: DataSourceOptions): Promise<PostgresSession> => {
    const dataSource = new DataSource(dataSourceOptions);
    opened.unshift(dataSource);
    return openSession(dataSource);
  };
  try {
    const log = await connect(await postgresLogOptions(options, name));
    const snapshots = await connect(await postgresSnapshotOptions(options, name));
    await requireSessions(log, snapshots);
    const weak = await durability.admit([log, snapshots]);
    if (weak.length > 0 && !isReconnect) {
      throw weakServer(weak, { isOutage: false });
    }
    if (durability.hasAsyncStandby && !isReconnect) {
      throw new StorageError('UNUSABLE', asyncStandbyFault);
    }
    await configureSession(log, options.timeoutMs);
    await configureSession(snapshots, options.timeoutMs);
    if (areReplaced) {
      await endFormerSessions(log, snapshots, name);
    }
    await takeLock(log, options.schema, 'log');
    await takeLock(snapshots, options.schema, 'snapshots');
    for (const session of [log, snapshots]) {
      await useSchema(session, options);
    }
    const epoch = await ownerEpoch.raise(log);
    await log.own(epoch);
    await snapshots.own(epoch);
    await stopSampling(log, logData);
    await stopSampling(log, snapshotData);
    return { log, snapshots, weak };
  } catch (error) {
    await Promise.allSettled(opened.filter(({ isInitialized }) => isInitialized).map((source) => source.destroy()));
    throw toPostgresError(error);
  }
}

async function openSession(dataSource: DataSource): Promise<PostgresSession> {
  dataSource.driver.supportedDataTypes.push(bytes);
  await openDataSource(dataSource);
  const runner = dataSource.createQueryRunner();
  return new PostgresSession(dataSource, runner, (await runner.connect()) as ClientBase);
}

/** Ends the sessions that this process has lost. They may hold their locks until their transactions end. */
async function endFormerSessions(log: PostgresSession, snapshots: PostgresSession, name: string): Promise<void> {
  await log.query(
    'SELECT pg_terminate_backend(pid) FROM pg_stat_activity ' +
      'WHERE application_name = $1 AND usename = current_user AND pid <> ALL($2::int[])',
    [name, [await log.backendId(), await snapshots.backendId()]],
  );
}

/** Makes a session use the schema, which is created if it is missing, and migrates its tables. */
async function useSchema(
  { dataSource, runner }: PostgresSession,
  { schema, isRecovery = false }: PostgresOptions,
): Promise<void> {
  if (!(await schemaExists(runner, schema))) {
    if (isRecovery) {
      throw new StorageError('UNUSABLE', `there is no schema ${schema}; specify the schema of the node`);
    }
    await makeSchema(runner, schema);
  }
  await enterSchema(dataSource, runner, schema);
  await migrate(dataSource, runner);
}
