import { setTimeout as sleep } from 'node:timers/promises';
import { DataSource } from 'typeorm';
import { postgresNameBytesMax } from '../../platform/config/values/text-value.js';
import { isOutage } from '../../consensus/ports/outage.js';
import type { InstanceId } from '../../raft/index.js';
import { chooseSchema } from './choose-schema.js';
import { openDataSource } from './open-data-source.js';
import { PasswordFile } from './password-file.js';
import { toPostgresError } from './postgres-error.js';
import { postgresPlainOptions } from './postgres-options.js';
import type { PostgresOptions } from './postgres-options.js';
import { quoted, schemaExists } from './postgres-schema.js';
import type { PostgresSession } from './postgres-session.js';

const infix = '_removed_';

/** Characters of the instance id in the name: enough to distinguish two of them. */
const shownIdLength = 12;

/** A server that is unavailable is asked again after this time, in milliseconds. */
const retryMs = 200;

/**
 * Renames the schema of a node. Waits for a server that is unavailable, for as long as a statement may take.
 *
 * @returns Its new name.
 * @throws StorageError if that is impossible.
 */
export async function setSchemaAside(options: PostgresOptions, instanceId: InstanceId): Promise<string> {
  const deadlineMs = performance.now() + options.timeoutMs;
  const passwordFile = new PasswordFile(options);
  let schema: string | null = null;
  for (;;) {
    try {
      const current = await passwordFile.currentOptions();
      // Chosen once: after a rename whose response was lost, the choice could be another.
      schema ??= await chooseSchema(current);
      const name = setAsidePrefix(schema) + instanceId.slice(0, shownIdLength);
      await rename({ ...current, schema }, name);
      return `schema ${name}`;
    } catch (error) {
      const known = toPostgresError(passwordFile.asOutageIfRefused(error));
      if (!isOutage(known) || performance.now() > deadlineMs) {
        throw known;
      }
    }
    await sleep(retryMs);
  }
}

/** The schemas that {@link setSchemaAside} has made of the one of this session. */
export function listSetAside(session: PostgresSession, schema: string): Promise<string[]> {
  return session.run(async () => {
    const sql = 'SELECT nspname AS name FROM pg_namespace WHERE starts_with(nspname::text, $1) ORDER BY 1';
    const rows = await session.query<{ readonly name: string }>(sql, [setAsidePrefix(schema)]);
    return rows.map(({ name }) => `the schema ${name}`);
  });
}

function setAsidePrefix(schema: string): string {
  return cutTo(schema, postgresNameBytesMax - infix.length - shownIdLength) + infix;
}

/**
 * The start of a name that fits into `bytesMax`, without a split character. The server would cut off the end of a
 * longer name, by which it differs from others.
 */
function cutTo(name: string, bytesMax: number): string {
  const bytes = Buffer.from(name).subarray(0, bytesMax);
  return new TextDecoder().decode(bytes, { stream: true });
}

/** Renames the schema. If it is missing, an earlier attempt has renamed it and its answer was lost. */
async function rename(options: PostgresOptions, name: string): Promise<void> {
  const dataSource = await openDataSource(new DataSource(await postgresPlainOptions(options)));
  try {
    if (await schemaExists(dataSource, options.schema)) {
      await dataSource.query(`ALTER SCHEMA ${quoted(options.schema)} RENAME TO ${quoted(name)}`);
    }
  } finally {
    await dataSource.destroy();
  }
}
