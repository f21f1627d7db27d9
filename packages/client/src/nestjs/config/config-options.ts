import type { StandardSchema } from '../../schemas/standard-schema.js';

/** Checks values and returns them in their final form, or throws. */
export type Schema<Values> = StandardSchema<Values> | ((value: unknown) => Values | Promise<Values>);

export interface StoredConfigOptions<Values> {
  /** Ends with a slash. The keys below it make the values: `config/db/port` is `db.port` with the prefix `config/`. */
  readonly prefix: string;
  readonly schema?: Schema<Values> | undefined;
  /**
   * What happens if no node answers at the start.
   *
   * - `fail` (default): the application does not start.
   * - `wait`: it starts when one answers.
   * - `empty`: it starts without values, or with the defaults of the schema.
   * - `copy`: it starts with the last known values, from `copyFile`.
   */
  readonly whenUnreachable?: 'fail' | 'wait' | 'empty' | 'copy' | undefined;
  /**
   * What happens if the stored values are invalid at the start, or the document was deleted.
   *
   * - `fallback` (default): the application starts with the last valid values, and logs an error.
   * - `fail`: it does not start.
   */
  readonly whenInvalid?: 'fallback' | 'fail' | undefined;
  /** Where the last valid values are kept, readable for the user of the program alone. They also replace invalid ones at the start. */
  readonly copyFile?: string | undefined;
  /** How long a node may take to answer at the start, in milliseconds. */
  readonly timeoutMs?: number | undefined;
}

export interface LiveConfigOptions<Values> extends StoredConfigOptions<Values> {
  /** Called with each error that keeps the values from following the store, also with a failed validation. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface StoredDocumentOptions<Values> extends Omit<StoredConfigOptions<Values>, 'prefix'> {
  /** Holds the values as one JSON document. If that is invalid or deleted at the start, its last ten versions are tried. */
  readonly key: string;
}

export interface LiveDocumentOptions<Values>
  extends StoredDocumentOptions<Values>, Pick<LiveConfigOptions<Values>, 'onError'> {}

export type ConfigOptions<Values> = StoredDocumentOptions<Values> | StoredConfigOptions<Values>;

export function isDocument<Values>(options: ConfigOptions<Values>): options is StoredDocumentOptions<Values> {
  return typeof (options as Partial<StoredDocumentOptions<Values>>).key === 'string';
}

/** The key or the prefix. */
export function nameOf(options: ConfigOptions<unknown>): string {
  return isDocument(options) ? options.key : options.prefix;
}
