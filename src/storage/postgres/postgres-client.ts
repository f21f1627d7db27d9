import { isOutage } from '../../ports/outage.js';
import type { NodeId } from '../../raft/index.js';
import { nativeError, toStorageError } from '../errors/classify-error.js';
import type { StorageEvents } from '../errors/storage-events.js';
import { StorageError, closed } from '../errors/storage.errors.js';
import type { EntryBatch } from '../sql/batch-codec.js';
import type { LogPosition } from '../sql/log-position.js';
import { LogTables } from '../sql/log-tables.js';
import type { OpenedLog } from '../sql/log-tables.js';
import { NodeTables } from '../sql/node-tables.js';
import { SnapshotTables } from '../sql/snapshot-tables.js';
import { StorageClient } from '../sql/storage-client.js';
import { answerCall } from '../sql/table-calls.js';
import type { CallName, CallResult, CallValues } from '../sql/table-calls.js';
import { chooseSchema } from './choose-schema.js';
import { connectPostgres } from './connect-postgres.js';
import { LossMark } from './loss-mark.js';
import { OwnerEpoch } from './owner-epoch.js';
import { PasswordFile } from './password-file.js';
import { sessionName } from './postgres-options.js';
import type { PostgresOptions } from './postgres-options.js';

/** How long to wait for the end of sessions whose server does not answer, in milliseconds. */
const disconnectMs = 1000;

const undefinedTable = '42P01';

/**
 * Size of the tables with their indexes and the values stored outside their rows. The name of the schema is compared as
 * text: a cast would end it at a dot.
 */
const sizeSql =
  'SELECT coalesce(sum(pg_total_relation_size(c.oid)), 0) AS bytes FROM pg_class c ' +
  "JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = current_schema() AND c.relkind = 'r'";

/**
 * Calls the tables of one node on its Postgres server, through two sessions. If one of them is lost, every call is
 * refused until {@link PostgresClient.open} has connected again and read back what is durable.
 */
export class PostgresClient extends StorageClient {
  /** The schema and the name of the sessions; null until the server has been asked which schema to use. */
  private chosen: { readonly schema: string; readonly name: string } | null = null;
  private readonly ownerEpoch = new OwnerEpoch();
  private readonly passwordFile: PasswordFile;
  private hasConnected = false;
  private tables: NodeTables | null = null;
  /** Uses the same session as the log of {@link tables}. */
  private lossMark: LossMark | null = null;
  /** The possible positions of the log, as far as the last sessions knew. */
  private known: readonly LogPosition[] = [];
  /** The first sessions that missed a table. */
  private firstDropped: NodeTables | null = null;

  constructor(
    private readonly options: PostgresOptions,
    events: StorageEvents,
  ) {
    super(events);
    this.passwordFile = new PasswordFile(options);
  }

  override place(): string {
    return `the schema ${(this.chosen ?? this.options).schema}`;
  }

  /** Size of the schema in bytes; null if the server does not answer. Writes to the log do not wait for it. */
  async storedBytes(): Promise<number | null> {
    try {
      return await this.within(({ snapshots: { session } }) =>
        session.run(async () => {
          const rows = (await session.runner.query(sizeSql)) as readonly { readonly bytes: string }[];
          return Number(rows[0]?.bytes);
        }),
      );
    } catch {
      // The server is unavailable. The next write reports the reason.
      return null;
    }
  }

  protected async connect(nodeId: NodeId, take: (batch: EntryBatch) => void): Promise<OpenedLog> {
    await this.disconnect();
    const options = await this.passwordFile.currentOptions();
    const schema = this.chosen?.schema ?? (await chooseSchema(options));
    const { name } = (this.chosen ??= { schema, name: sessionName(schema) });
    const { known, ownerEpoch } = this;
    const warn = (message: string): void => {
      this.events.onWarning(message);
    };
    const sessions = await connectPostgres(
      { ...options, schema },
      { name, areReplaced: known.length > 0, ownerEpoch, warn },
    ).catch((error: unknown) => {
      throw this.hasConnected ? this.passwordFile.asOutageIfRefused(error) : error;
    });
    this.hasConnected = true;
    const tables = new NodeTables(new LogTables(sessions.log, known), new SnapshotTables(sessions.snapshots, warn));
    this.tables = tables;
    for (const { connection } of [sessions.log, sessions.snapshots]) {
      connection.once('end', () => {
        this.recordEnd(tables);
      });
    }
    tables.snapshots.onVerification = (step) => this.onVerification(step);
    const lossMark = new LossMark(sessions.log, schema);
    this.lossMark = lossMark;
    try {
      if (this.options.isRecovery !== true) {
        await lossMark.requireUnset();
      }
      return await lossMark.setOnLoss(() => tables.open(nodeId, take));
    } catch (error) {
      await this.disconnect();
      throw toStorageError(error);
    }
  }

  protected ask<Name extends CallName>(name: Name, values: CallValues<Name>): Promise<CallResult<Name>> {
    const answer = this.within((tables) => answerCall(tables, name, values));
    return name === 'setClusterId' && this.options.isRecovery === true ? this.finishRecovery(answer) : answer;
  }

  /** Lost writes belong to the former epoch of the cluster, so the mark is cleared only once the next one is stored. */
  private async finishRecovery<T>(nextEpoch: Promise<T>): Promise<T> {
    const result = await nextEpoch;
    await this.lossMark?.clear();
    return result;
  }

  /** Runs a task that needs both sessions. After an outage every call is refused. */
  private async within<T>(task: (tables: NodeTables) => Promise<T>): Promise<T> {
    const { tables } = this;
    if (this.refusal !== null || tables === null) {
      throw this.refusal ?? closed();
    }
    try {
      return await task(tables);
    } catch (thrown) {
      const error = this.asOutageIfDropped(thrown, tables);
      if (isOutage(error) && this.tables === tables) {
        this.refusal ??= error;
      }
      throw error;
    }
  }

  /**
   * After a dropped schema, the next process would start empty. So this one connects once more, which sets the {@link LossMark}. Other
   * errors are returned as they are.
   */
  private asOutageIfDropped(error: unknown, tables: NodeTables): unknown {
    const { code, message } = nativeError(error instanceof StorageError ? error.cause : error);
    return code === undefinedTable && (this.firstDropped ??= tables) === tables
      ? new StorageError('DISCONNECTED', `a table is missing at the Postgres server (${message})`, { cause: error })
      : error;
  }

  protected async disconnect(): Promise<void> {
    const { tables } = this;
    this.tables = null;
    if (tables === null) {
      return;
    }
    this.known = tables.log.known;
    let timer: NodeJS.Timeout | undefined;
    const patience = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, disconnectMs);
    });
    await Promise.race([tables.close().catch(() => undefined), patience]);
    clearTimeout(timer);
  }

  /** Notes that a session has ended. The calls that wait for it fail by themselves. */
  private recordEnd(tables: NodeTables): void {
    if (this.tables === tables && this.refusal === null) {
      this.refusal = new StorageError('DISCONNECTED', 'the Postgres server cannot be reached (it ended a session)');
      this.onOutage(this.refusal);
    }
  }
}
