import { DataSource } from 'typeorm';
import type { QueryRunner } from 'typeorm';
import { nativeError } from '../errors/classify-error.js';
import { StorageError } from '../errors/storage.errors.js';
import { openDataSource } from './open-data-source.js';
import { toPostgresError } from './postgres-error.js';
import { postgresPlainOptions } from './postgres-options.js';
import type { PostgresOptions, PreferredSchema } from './postgres-options.js';
import { schemaExists } from './postgres-schema.js';
import { storedAddress } from './stored-member.js';

/** The address of a pod of a StatefulSet: `POD.SERVICE.NAMESPACE.svc`, the domain of the cluster, and a port. */
const podAddress = /^[^.]+\.[^.]+\.([^.]+)\.svc[.:]/;

const insufficientPrivilege = '42501';

/**
 * Decides between the default schema of a node and the preferred one, without changing either. The default has only
 * the node's id in its name, which Helm releases of one name share across namespaces. A node keeps it if its data are
 * there: a chart cannot know that, because tools such as Argo CD render every upgrade as an installation.
 *
 * @throws StorageError if the server is unavailable, or the default schema cannot be read.
 */
export async function chooseSchema(options: PostgresOptions): Promise<string> {
  const { schema, preferred } = options;
  if (preferred === undefined) {
    return schema;
  }
  const dataSource = new DataSource(await postgresPlainOptions(options));
  try {
    const runner = (await openDataSource(dataSource)).createQueryRunner();
    // The owner of the default schema may be compacting its log.
    await runner.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY');
    const isKept = await keepsDefault(runner, schema, preferred);
    await runner.query('COMMIT');
    return isKept ? schema : preferred.schema;
  } catch (error) {
    if (nativeError(error).code !== insufficientPrivilege || !dataSource.isInitialized) {
      throw toPostgresError(error);
    }
    throw new StorageError(
      'UNUSABLE',
      `Postgres does not let this role use the schema ${schema}, which may hold the data of this node; check its ` +
        `privileges, or create the schema ${preferred.schema} if the other belongs to another release`,
    );
  } finally {
    if (dataSource.isInitialized) {
      await dataSource.destroy();
    }
  }
}

async function keepsDefault(runner: QueryRunner, schema: string, preferred: PreferredSchema): Promise<boolean> {
  if (await schemaExists(runner, preferred.schema)) {
    return false;
  }
  if (!(await schemaExists(runner, schema))) {
    return wasSetAside(runner, schema, preferred);
  }
  const address = await storedAddress(runner, { schema, nodeId: preferred.nodeId });
  if (address === null) {
    // An administrator has prepared the empty schema if the role cannot create one.
    const [role] = (await runner.query(
      `SELECT has_database_privilege(current_database(), 'CREATE') AS "mayCreate"`,
    )) as readonly { readonly mayCreate: boolean }[];
    return role?.mayCreate !== true || wasSetAside(runner, schema, preferred);
  }
  // Ports and domains can change, and other addresses prove nothing. Only another namespace shows another release.
  const [stored, own] = [address, preferred.raftAddr].map(namespaceOf);
  return stored === undefined || own === undefined || stored === own;
}

/** Whether a former instance of this pod had the default schema. Its successor stays there, where a rollback looks. */
async function wasSetAside(runner: QueryRunner, schema: string, preferred: PreferredSchema): Promise<boolean> {
  // The former name may have been cut to make room for the suffix.
  const removed = (await runner.query(
    "SELECT nspname AS name FROM pg_namespace WHERE pg_has_role(nspowner, 'USAGE') " +
      "AND strpos($1, substring(nspname::text FROM '^(.+)_removed_')) = 1",
    [schema],
  )) as readonly { readonly name: string }[];
  const own = namespaceOf(preferred.raftAddr);
  for (const { name } of removed) {
    const address = await storedAddress(runner, { schema: name, nodeId: preferred.nodeId });
    if (address !== null && own !== undefined && namespaceOf(address) === own) {
      return true;
    }
  }
  return false;
}

function namespaceOf(address: string): string | undefined {
  return podAddress.exec(address)?.[1];
}
