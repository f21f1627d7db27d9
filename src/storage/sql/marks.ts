import type { DataSource } from 'typeorm';
import type { SqlSession } from './sql-session.js';

/**
 * Marks are facts about the data, kept as rows among the migrations under these timestamps. A version that does not know
 * one takes it for a newer migration and refuses the data, while data without it stay readable (ADR 4).
 */
export const markTimestamps = { lostWrites: -1, key: -2, erased: -3, remnants: -4 } as const;

/** An older version shows the name of the row, which is this text and the value. */
const texts = { key: 'encrypted with key ', erased: 'erased through entry ', remnants: 'not scrubbed after ' } as const;

type Mark = keyof typeof texts;

export function migrationsTable({ options }: DataSource): string {
  return options.migrationsTableName ?? 'migrations';
}

/** @returns Null if the mark is not set. */
export async function readMark({ dataSource, runner }: SqlSession, mark: Mark): Promise<string | null> {
  const sql = `SELECT name FROM ${migrationsTable(dataSource)} WHERE "timestamp" = ${markTimestamps[mark]}`;
  const [row] = (await runner.query(sql)) as readonly { readonly name: string }[];
  return row?.name.slice(texts[mark].length) ?? null;
}

/** Must be called in a transaction. @param value - Null removes the mark. */
export async function writeMark({ dataSource, runner }: SqlSession, mark: Mark, value: string | null): Promise<void> {
  const [table, timestamp] = [migrationsTable(dataSource), markTimestamps[mark]];
  await runner.query(`DELETE FROM ${table} WHERE "timestamp" = ${timestamp}`);
  if (value !== null) {
    const name = dataSource.driver.createParameter('name', 0);
    await runner.query(`INSERT INTO ${table} ("timestamp", name) VALUES (${timestamp}, ${name})`, [
      texts[mark] + value,
    ]);
  }
}
