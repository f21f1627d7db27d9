import { deepCopy } from '../values/deep-copy.js';

/** What libraries such as Zod, Valibot and ArkType have in common: https://standardschema.dev */
export interface StandardSchema<Values> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<Values> | Promise<SchemaResult<Values>>;
  };
}

type SchemaResult<Values> =
  | { readonly value: Values; readonly issues?: undefined }
  | {
      readonly issues: readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[];
    };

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
  /** Where the last valid values are kept, readable for the user of the program alone. They also replace invalid ones at the start. */
  readonly copyFile?: string | undefined;
  /** How long a node may take to answer at the start, in milliseconds. */
  readonly timeoutMs?: number | undefined;
}

export interface LiveConfigOptions<Values> extends StoredConfigOptions<Values> {
  /** Called with each error that keeps the values from following the store, also with a failed validation. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** @throws Error that names each value that does not fit. */
export async function checked<Values>(
  value: unknown,
  { schema, prefix }: StoredConfigOptions<Values>,
): Promise<Values> {
  if (schema === undefined) {
    return value as Values;
  }
  // Schemas of ArkType are functions too.
  if (!('~standard' in schema)) {
    return schema(deepCopy(value));
  }
  const result = await schema['~standard'].validate(deepCopy(value));
  if (result.issues === undefined) {
    return result.value;
  }
  const faults = result.issues.map(({ message, path = [] }) => {
    const names = path.map((part) => String(typeof part === 'object' ? part.key : part));
    return `${prefix}${names.join('/')}: ${message}`;
  });
  throw new Error(`The stored configuration is invalid. ${faults.join('; ')}`);
}
