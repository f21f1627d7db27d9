import type { SchemaViolation } from '../../shared/protocol/schemas.js';

/** The draft of every stored schema. */
export const dialect = 'https://json-schema.org/draft/2020-12/schema';

/** A longer value is not parsed: it could take twenty times as much memory. */
export const checkedBytesMax = 1024 * 1024;

/** A value to validate. */
export interface Candidate {
  /** Its place in the object that a nested schema describes. */
  readonly segments: readonly string[];
  /** Null for bytes, and beyond {@link checkedBytesMax}. */
  readonly json: string | null;
  readonly isBytes: boolean;
}

/** Why a value is invalid; null if it is valid. */
export type Verdict = Pick<SchemaViolation, 'path' | 'member' | 'rule' | 'message'> | null;

export type Compilation = { readonly warnings: readonly string[] } | { readonly error: string };

/** Evaluates schemas, given as JSON, one call at a time. A call resolves with null if it has exceeded its limit of time or memory. */
export interface Engine {
  compile(schema: string, limitMs: number): Promise<Compilation | null>;
  /** Gives the verdicts of the first candidates, as many as fit into a time slice, and none unless the schema is compiled. */
  check(schema: string, candidates: readonly Candidate[]): Promise<readonly Verdict[] | null>;
  close(): Promise<void>;
}

/** Injection token of the {@link Engine}. */
export const ENGINE = Symbol('ENGINE');

/** A call of an engine as a message. Without candidates it is `compile`. */
export interface EngineRequest {
  readonly schema: string;
  readonly candidates?: readonly Candidate[];
}

export const tooCostly: Verdict = {
  path: '',
  rule: 'limit',
  message: 'takes too much time or memory to validate: store less in one key, or simplify the schema',
};
