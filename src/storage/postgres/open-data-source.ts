import type { DataSource } from 'typeorm';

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
    throw error;
  }
}
