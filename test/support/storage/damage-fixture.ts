import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DataSource } from 'typeorm';
import { sqliteFile } from '../../../src/storage/sqlite/connect-sqlite.js';
import type { StorageOptions } from '../../../src/storage/storage.config.js';
import { PostgresFixture } from './postgres-fixture.js';
import { SqliteFixture } from './store-fixture.js';
import type { StoreFixture } from './store-fixture.js';

export type DatabaseName = 'log' | 'snapshot';

/** Stored data that somebody changes while no process uses them. */
export interface DamageFixture extends StoreFixture {
  readonly options: StorageOptions;
  readonly warnings: readonly string[];

  /** Runs statements; MIGRATIONS in them stands for the table of the migrations that were run. */
  change(database: DatabaseName, ...statements: readonly string[]): Promise<void>;

  /** A column of bytes with its last byte changed, as an expression. */
  flipped(column: string): string;

  /** Bytes as an expression. */
  literal(bytes: Uint8Array): string;

  /** Everything that is stored, for comparisons. */
  content(): Promise<unknown>;

  /** Whether the text is in a file of the data, also in its free space. */
  shows(text: string): Promise<boolean>;
}

export class SqliteDamageFixture extends SqliteFixture implements DamageFixture {
  get options(): StorageOptions {
    return { kind: 'sqlite', dataDir: this.dataDir };
  }

  path(file: string): string {
    return join(this.dataDir, file);
  }

  async change(database: DatabaseName, ...statements: readonly string[]): Promise<void> {
    const dataSource = new DataSource(sqliteFile(this.path(`${database}.db`)));
    await dataSource.initialize();
    for (const statement of statements) {
      await dataSource.query(statement.replaceAll('MIGRATIONS', 'migrations'));
    }
    await dataSource.destroy();
  }

  flipped(column: string): string {
    const other = `iif(substr(${column}, -1) = x'ff', x'fe', x'ff')`;
    return `CAST(substr(${column}, 1, length(${column}) - 1) || ${other} AS BLOB)`;
  }

  literal(bytes: Uint8Array): string {
    return `x'${Buffer.from(bytes).toString('hex')}'`;
  }

  /** The bytes of the files. */
  content(): Promise<readonly string[]> {
    return Promise.resolve(['log.db', 'snapshot.db'].map((file) => readFileSync(this.path(file), 'base64')));
  }

  shows(text: string): Promise<boolean> {
    return Promise.resolve(folderShows(this.dataDir, text));
  }
}

export function folderShows(folder: string, text: string): boolean {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.some(({ parentPath, name }) => fileShows(join(parentPath, name), text));
}

/** A running server can delete a file after it was listed. */
function fileShows(path: string, text: string): boolean {
  try {
    return readFileSync(path).includes(text);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return false;
    }
    throw error;
  }
}

/** What a start writes down of itself, and is no data: whose turn it is. */
const tablesOfTheStart = ['store_owner'];

export class PostgresDamageFixture extends PostgresFixture implements DamageFixture {
  async change(database: DatabaseName, ...statements: readonly string[]): Promise<void> {
    const all = statements.map((statement) => statement.replaceAll('MIGRATIONS', `${database}_migrations`));
    await this.server.query([`SET search_path TO ${this.schema}`, ...all].join(';\n'));
  }

  flipped(column: string): string {
    const last = `length(${column}) - 1`;
    return `set_byte(${column}, ${last}, get_byte(${column}, ${last}) # 255)`;
  }

  literal(bytes: Uint8Array): string {
    return `'\\x${Buffer.from(bytes).toString('hex')}'::bytea`;
  }

  /** The rows of all tables. */
  async content(): Promise<Readonly<Record<string, readonly string[]>>> {
    const tables = await this.server.query('SELECT tablename FROM pg_tables WHERE schemaname = $1 ORDER BY 1', [
      this.schema,
    ]);
    const content: Record<string, readonly string[]> = {};
    for (const table of tables.map((row) => String(row.tablename)).filter((name) => !tablesOfTheStart.includes(name))) {
      const rows = await this.server.query(`SELECT t::text AS row FROM ${this.schema}.${table} t ORDER BY 1`);
      content[table] = rows.map((row) => String(row.row));
    }
    return content;
  }

  /** The text must be in data that Postgres does not compress. */
  async shows(text: string): Promise<boolean> {
    await this.server.query('CHECKPOINT');
    const found = await this.server.query(
      `SELECT 1 FROM pg_class, unnest(ARRAY[oid, reltoastrelid]) AS relation WHERE relnamespace = $1::regnamespace
       AND position($2 IN pg_read_binary_file(pg_relation_filepath(relation))) > 0`,
      [this.schema, Buffer.from(text)],
    );
    return found.length > 0;
  }
}
