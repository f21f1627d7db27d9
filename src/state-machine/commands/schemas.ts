import type { KeyScope } from './auth-commands.js';

/** Bounds of one schema's text, and of all schemas with their scopes. They fit into one command of a restore. */
export const schemaBytesMax = 64 * 1024;
export const schemasBytesMax = 1024 * 1024;
export const schemasMax = 1000;

/** A JSON Schema for the values of some keys. The state machine stores it, and nodes evaluate it before they propose (ADR 32). */
export interface Schema {
  readonly scope: KeyScope;
  /** It describes one object with a member for each path segment after the prefix. */
  readonly isNested: boolean;
  /** JSON, as it was given. */
  readonly text: string;
}

/** `attach` replaces the schema of the same scope. Needs `schemaLevel`. */
export type SchemaCommand = {
  readonly kind: 'schema';
  /** Nothing changes unless `SchemaTable.digestOf` the scope is this one. Needs `schemaConditionLevel`. */
  readonly ifDigest?: number;
} & ({ readonly step: 'attach'; readonly schema: Schema } | { readonly step: 'detach'; readonly scope: KeyScope });

/** What the proposing node found when it validated the values of a command. Needs `schemaLevel`. */
export interface SchemaCheck {
  /** Identifies the schemas that it used. */
  readonly digest: number;
  /** The positions of the writes that break one. A command other than a batch is one write at position 0. */
  readonly invalid: readonly number[];
}
