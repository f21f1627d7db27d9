/** What some keys count towards the quota, and their number. */
export interface Usage {
  readonly keys: number;
  readonly bytes: number;
}

/** Bounds the usage of a prefix (ADR 44). Null stands for no bound. */
export interface PrefixLimit {
  readonly prefix: string;
  readonly maxBytes: number | null;
  readonly maxKeys: number | null;
  /** Only stored, for the Helm chart. */
  readonly managed: boolean;
}

/** Most limits of prefixes. With the longest prefixes, all fit into one block of a backup. */
export const limitsMax = 1000;

/** `set` replaces the limit of the same prefix. Needs `limitLevel`. */
export type LimitCommand = { readonly kind: 'limit' } & (
  { readonly step: 'set'; readonly limit: PrefixLimit } | { readonly step: 'remove'; readonly prefix: string }
);
