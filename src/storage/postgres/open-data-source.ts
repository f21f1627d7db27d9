import type { DataSource } from 'typeorm';
import { nameResolver } from '../../shared/io/name-resolver.js';
import { nativeError } from '../errors/classify-error.js';

/**
 * Initializes a data source, and leaves no connection open if that fails. TypeORM keeps its pool if one of its first statements fails
 * or times out, and refuses to destroy such a data source.
 */
export async function openDataSource(dataSource: DataSource): Promise<DataSource> {
  try {
    return await dataSource.initialize();
  } catch (error) {
    // This rejects if there is no pool.
    await dataSource.driver.disconnect().catch(() => undefined);
    throw withDnsProblem(error, dataSource);
  }
}

/** The driver reports a hung lookup as a timeout of the connection. The error keeps the fields by which it is classified. */
function withDnsProblem(error: unknown, { options }: DataSource): unknown {
  const url = URL.parse(('url' in options ? options.url : undefined) ?? '');
  const problem = url && nameResolver.problemOf(url.searchParams.get('host') ?? url.hostname);
  return problem === null ? error : Object.assign(new Error(`${nativeError(error).message}; ${problem}`), error);
}
