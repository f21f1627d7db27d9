import type { StandardSchema } from '../../schemas/standard-schema.js';

/** Checks values and returns them in their final form, or throws. */
export type Schema<Values> = StandardSchema<Values> | ((value: unknown) => Values | Promise<Values>);

/**
 * The options of {@link storedConfig} for a folder of keys. All but `prefix` also apply to a document, and to
 * {@link LiveConfig}.
 */
export interface StoredConfigOptions<Values> {
  /** The folder, which ends with a slash. With the prefix `config/`, the key `config/db/port` becomes `db.port`. */
  readonly prefix: string;
  /** A schema of Zod, Valibot or ArkType, or a function that returns the values or throws. It may be asynchronous. */
  readonly schema?: Schema<Values> | undefined;
  /**
   * What the application does if no node responds at startup.
   *
   * - `fail` (default): it does not start.
   * - `wait`: it starts once a node responds.
   * - `empty`: it starts without stored values, so the schema's defaults apply.
   * - `copy`: it starts with the values in `copyFile`.
   *
   * A store that responds with a rate limit or with `OVERLOADED` is reachable. With any setting but `fail`, the
   * application then waits for the stored values.
   */
  readonly whenUnreachable?: 'fail' | 'wait' | 'empty' | 'copy' | undefined;
  /**
   * What the application does if the stored values are invalid at startup, or the document was deleted.
   *
   * - `fallback` (default): it starts with the last valid values, and logs an error.
   * - `fail`: it does not start.
   */
  readonly whenInvalid?: 'fallback' | 'fail' | undefined;
  /**
   * A file that keeps the last valid values, unencrypted and readable only by its owner. They also replace invalid
   * values at startup. Use a separate file for each key. A Kubernetes `emptyDir` lasts only as long as its pod.
   */
  readonly copyFile?: string | undefined;
  /** How long a node may take to respond at startup, in milliseconds. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
}

/** The options of {@link LiveConfig} for a folder of keys. */
export interface LiveConfigOptions<Values> extends StoredConfigOptions<Values> {
  /** Called when the stored values are invalid or cannot be watched. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** The options of {@link storedConfig} for a document. */
export interface StoredDocumentOptions<Values> extends Omit<StoredConfigOptions<Values>, 'prefix'> {
  /**
   * The key that holds the values as one JSON document. If that is invalid or deleted at startup, its last ten changes
   * are searched for a valid version.
   */
  readonly key: string;
}

/** The options of {@link LiveConfig} for a document. */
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
