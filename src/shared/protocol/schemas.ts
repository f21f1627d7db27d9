/** What a schema is attached to: one key, or every key with a prefix. */
export type SchemaScope = { readonly key: string } | { readonly prefix: string };

/** A JSON Schema of draft 2020-12. One that declares draft-07 is converted when it is attached. */
export type JsonSchema = boolean | Readonly<Record<string, unknown>>;

export type AttachedSchema = SchemaScope & {
  /** The schema describes one object with a member for each path segment after the prefix, instead of each value. */
  readonly nested: boolean;
  readonly schema: JsonSchema;
  /** Identifies the contents, for the condition `ifDigest`. Nodes of 0.8.0 report none. */
  readonly digest: number;
};

export interface SchemaList {
  readonly schemas: readonly AttachedSchema[];
}

/** The response of `GET /schema/concealed`. */
export interface ConcealedList {
  readonly concealed: readonly SchemaScope[];
}

/** What deleting a schema would do. */
export interface SchemaDeletion {
  /** 0 if there is no such schema, and otherwise 1. */
  readonly deleted: number;
  /** About values that are no longer concealed, and lasting versions that are discarded. */
  readonly warnings: readonly string[];
}

/** The first rule that a value breaks. The error `SCHEMA_VIOLATION` has it as `violation`. */
export interface SchemaViolation {
  readonly key: string;
  /** A JSON Pointer into the value; empty for the value itself. */
  readonly path: string;
  /** The name that is unknown, invalid or missing in the object at `path`. */
  readonly member?: string;
  /** The keyword, such as `maximum`. `limit` if the value could not be checked, and `increment` for a sum. `application` if `publishSchema` has found it. */
  readonly rule: string;
  /** Such as `must be integer`. */
  readonly message: string;
  /** Where the schema is attached. */
  readonly scope: SchemaScope;
}

/** Which present values break a schema. */
export interface SchemaReport {
  /** How many values were checked. */
  readonly checked: number;
  readonly violations: readonly SchemaViolation[];
  /** Null if all values were checked. Otherwise pass it as `after` in a dry run. */
  readonly next: string | null;
  /** About rules that are not checked or that refuse valid keys of a tree, and about side effects. */
  readonly warnings: readonly string[];
  /** Those of the `warnings` to confirm before attaching: values are no longer concealed, or increments are refused. */
  readonly sideEffects: readonly string[];
}

/**
 * Begins each pattern that the client publishes for a URL, so that a node can explain a violation. It matches the spaces and control
 * characters that the parser skips: https://url.spec.whatwg.org/#url-parsing
 */
export const urlPatternStart = '^[^!-~]*';

/** Begins the one side effect that is a guess, because the store does not record which keys are counters. */
export const counterWarning = 'Increments will be refused, because no key with a schema can be incremented.';
