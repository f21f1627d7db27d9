import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
import pg from 'pg';
import { sqliteAddon } from '../../../src/storage/sqlite/sqlite-addon.js';

/** Called in place of a statement, which `run` sends; SQLite's follows when this has returned, whatever it returns. `file` is SQLite's. */
export type AroundStatement = (run: () => Promise<unknown>, sql: string, file?: string) => Promise<unknown>;

type Query = (...args: unknown[]) => Promise<unknown>;

const watches = new AsyncLocalStorage<{ around: AroundStatement | null }>();

/** Runs `task`; each statement that it sends, or that something does which it has begun, goes through `around` until it ends. */
export async function watchStatements<T>(around: AroundStatement, task: () => Promise<T>): Promise<T> {
  const watch: { around: AroundStatement | null } = { around };
  try {
    return await watches.run(watch, task);
  } finally {
    watch.around = null;
  }
}

/** Lets {@link watchStatements} see the statements of the drivers. @returns What takes it back. */
export function watchDrivers(): () => void {
  const undo = [watchSqlite(), watchPostgres(pg.Client.prototype)];
  return () => {
    undo.forEach((takeBack) => {
      takeBack();
    });
  };
}

interface SqliteStatement {
  readonly source: string;
  readonly database: { readonly name: string };
  run: (...values: unknown[]) => unknown;
  all: (...values: unknown[]) => unknown;
}

/** All statements of the driver share what they are made of. */
function watchSqlite(): () => void {
  const Database = createRequire(import.meta.url)('better-sqlite3') as new (
    file: string,
    options: object,
  ) => {
    prepare(sql: string): SqliteStatement;
  };
  const database = new Database(':memory:', { nativeBinding: sqliteAddon() });
  const prototype = Object.getPrototypeOf(database.prepare('SELECT 1')) as SqliteStatement;
  const { run, all } = prototype;
  const watched = (original: SqliteStatement['run']) =>
    function (this: SqliteStatement, ...values: unknown[]): unknown {
      void watches.getStore()?.around?.(() => Promise.resolve(), this.source, this.database.name);
      return original.apply(this, values);
    };
  Object.assign(prototype, { run: watched(run), all: watched(all) });
  return () => {
    Object.assign(prototype, { run, all });
  };
}

function watchPostgres(prototype: { query: Query }): () => void {
  const original = prototype.query;
  prototype.query = function (this: unknown, ...args: unknown[]): Promise<unknown> {
    const run = (): Promise<unknown> => original.apply(this, args);
    const around = watches.getStore()?.around ?? null;
    return around === null || typeof args.at(-1) === 'function' ? run() : around(run, textOf(args[0]));
  };
  return () => {
    prototype.query = original;
  };
}

function textOf(statement: unknown): string {
  return typeof statement === 'string' ? statement : String((statement as { readonly text?: unknown }).text);
}
