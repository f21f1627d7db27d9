/** Binary multiples of bytes. */
export const KIB = 1024;
export const MIB = 1024 * KIB;
export const GIB = 1024 * MIB;

/** Times in milliseconds. */
export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/**
 * - `postgresUrl`: `postgres://user@host:port/database?parameters`. It may contain a password.
 * - `secret`: has a variable and no flag, because other users can see the arguments of a process.
 * - `secretFile`: a file that contains a secret. The value is the secret, without the line break at its end.
 * - `keyFile`: see secret-files.ts. The value is its keys, one on each line.
 * - `file`: the path of a file that is read while the node runs. It may be missing.
 * - `schema`: a name in a database, 1 to 63 bytes. Default null: `raftdb_` and the id of the node.
 * - `issuers`: JSON, see jwt-issuers.ts.
 */
export type TextForm = 'postgresUrl' | 'secret' | 'secretFile' | 'keyFile' | 'file' | 'folder' | 'schema' | 'issuers';

/**
 * - `addresses`: members to dial.
 * - `origins`: web sites as browsers name them, or `*` for all.
 * - `names`: host names in certificates; the first label can be `*`.
 * - `networks`: IP addresses and CIDR ranges.
 * - `clientOverrides`: `CLIENT:LIMIT=N`.
 */
export type ListForm = 'addresses' | 'origins' | 'names' | 'networks' | 'clientOverrides';

/** A whole number. */
export interface IntegerRow {
  readonly kind: 'integer';
  readonly unit: 'ms' | 'bytes' | 'nodes' | 'entries' | 'requests' | 'batches' | 'connections';
  /** `min` and `max` are included. */
  readonly min: number;
  readonly max: number;
  /** The value when no settings are given. Others can change it, see `table/setting-relations.ts`. */
  readonly default: number;
  /**
   * The default keeps its proportion to the election timeout: it `scales` up and down with it, or only `grows` with it.
   */
  readonly withElectionTimeout?: 'scales' | 'grows';
  /**
   * The default is the `detected` memory, `follows` it, or `shrinks` on a node with little of it. `default` is the upper bound.
   * See `table/memory-budget.ts`.
   */
  readonly withMemory?: 'detected' | 'follows' | 'shrinks';
}

/** What a setting accepts, and its default. */
type ValueRow =
  /** 1 to 64 letters, digits, dots, underscores and hyphens. Default null: the host name. */
  | { readonly kind: 'id'; readonly default: null }
  /** `host:port` that others dial. */
  | { readonly kind: 'address'; readonly default: string }
  /** `host` or `host:port` to listen on. Default null: what the advertised address resolves to. */
  | { readonly kind: 'bind'; readonly default: null }
  /** Texts of one form, separated by commas. */
  | { readonly kind: 'list'; readonly form: ListForm; readonly default: readonly string[] }
  /** A folder, given as the one positional argument. Default null: it is required if data are kept in files. */
  | { readonly kind: 'directory'; readonly default: null }
  | { readonly kind: 'text'; readonly form: TextForm; readonly default: null }
  /** One of a few words. */
  | { readonly kind: 'choice'; readonly choices: readonly string[]; readonly default: string }
  /** On if the flag stands alone. A variable says `true` or `false`. */
  | { readonly kind: 'flag'; readonly default: boolean }
  | IntegerRow;

/** A setting. `help` says what it does and when to change it, in whole sentences. */
export type SettingRow = ValueRow & { readonly help: string };

/** The row of a whole number, without its help. */
export function integer(range: Omit<IntegerRow, 'kind'>): IntegerRow {
  return { kind: 'integer', ...range };
}
