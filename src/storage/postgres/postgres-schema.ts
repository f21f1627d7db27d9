import type { DataSource, QueryRunner } from 'typeorm';
import type { PostgresDriver } from 'typeorm/driver/postgres/PostgresDriver.js';
import { StorageError } from '../errors/storage.errors.js';

/** The part of a data source or a query runner of TypeORM that is used. */
interface Connection {
  query(sql: string, values?: unknown[]): Promise<unknown>;
}

/** Schemas that hold the data of a node. */
const nodeSchemas =
  'SELECT n.nspname AS name FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid ' +
  "WHERE c.relname = 'node_identity' AND c.relkind = 'r' ORDER BY 1";

/** Characters that a script or a file of variables leaves around a name: quotes, spaces, line ends, invisible ones. */
const around = /^[\s\p{C}'"`]+|[\s\p{C}'"`]+$/gu;

/** Whether the database has a schema of this name, also if another role owns it. */
export async function schemaExists(connection: Connection, schema: string): Promise<boolean> {
  const found = (await connection.query('SELECT 1 FROM pg_namespace WHERE nspname = $1', [
    schema,
  ])) as readonly unknown[];
  return found.length > 0;
}

/**
 * Creates the schema of a node if it is missing. For a role without the right to do so, an administrator creates it.
 *
 * @throws StorageError UNUSABLE if the data are in a schema with another spelling of the name: the node would start
 *   with an empty schema.
 */
export async function makeSchema(connection: Connection, schema: string): Promise<void> {
  const rows = (await connection.query(nodeSchemas)) as readonly { readonly name: string }[];
  const other = rows.find(({ name }) => name.replace(around, '') === schema.replace(around, ''));
  if (other !== undefined) {
    throw new StorageError(
      'UNUSABLE',
      `there is no schema ${JSON.stringify(schema)}, but ${JSON.stringify(other.name)} holds the data of a node; ` +
        'select it with --postgres-schema, or create the other one first if you want both',
    );
  }
  await connection.query(`CREATE SCHEMA IF NOT EXISTS ${quoted(schema)}`);
}

/**
 * Makes every statement of a session use the tables of the schema, those of TypeORM too. The options of TypeORM do not
 * name the schema, because TypeORM ends a name at a dot and does not escape quotes.
 *
 * @throws StorageError UNUSABLE if the server uses another schema.
 */
export async function enterSchema(dataSource: DataSource, runner: QueryRunner, schema: string): Promise<void> {
  await runner.query(`SET search_path TO ${quoted(schema)}`);
  const rows = (await runner.query('SELECT current_schema() AS name')) as readonly { readonly name: string | null }[];
  if (rows[0]?.name !== schema) {
    throw new StorageError(
      'UNUSABLE',
      `Postgres does not let this role use the schema ${schema}; check its privileges, or use another schema`,
    );
  }
  Object.assign(dataSource.driver, { schema, searchSchema: schema } satisfies Partial<PostgresDriver>);
}

/** Quotes the name of a schema for a statement. */
export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
