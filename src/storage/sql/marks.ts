import type { DataSource } from 'typeorm';
import type { SqlSession } from './sql-session.js';

/**
 * Marks are facts about the data, kept as rows among the migrations under these timestamps. A version that does not know
 * one takes it for a newer migration and refuses the data, while data without it stay readable (ADR 4).
 */
export const markTimestamps = { lostWrites: -1, key: -2, erased: -3, remnants: -4, rival: -5 } as const;

/** An older version shows the name of the row, which is this text and the value. */
const texts = {
  key: 'encrypted with key ',
  erased: 'erased through entry ',
  remnants: 'not scrubbed after ',
  rival: 'also a member of cluster ',
} as const;

type Mark = keyof typeof texts;

export function migrationsTable({ options }: DataSource): string {
  return options.migrationsTableName ?? 'migrations';
}

/** @returns The value of each mark; null if it is not set. */
export async function readMarks({ dataSource, runner }: SqlSession): Promise<Readonly<Record<Mark, string | null>>> {
  const sql = `SELECT "timestamp", name FROM ${migrationsTable(dataSource)}`;
  const rows = (await runner.query(sql)) as readonly { readonly timestamp: number | string; readonly name: string }[];
  const valueOf = (mark: Mark): string | null =>
    rows.find(({ timestamp }) => Number(timestamp) === markTimestamps[mark])?.name.slice(texts[mark].length) ?? null;
  return { key: valueOf('key'), erased: valueOf('erased'), remnants: valueOf('remnants'), rival: valueOf('rival') };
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
