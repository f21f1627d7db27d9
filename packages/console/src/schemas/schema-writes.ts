import { hasCode } from 'raftdb-client';
import type { AttachedSchema, JsonSchema, RaftdbClient, SchemaOptions, SchemaReport, SchemaScope } from 'raftdb-client';
import { bigintJson } from '../../../client/src/values/bigint-json.js';
import { requireJson } from '../lib/json-text.js';
import type { SchemaEdit } from './schema-drafts.js';
import { schemaHref } from './scope.js';

/** What an admin has agreed to. */
export interface Consent {
  /** Of the schema to replace; 0 if there is none. */
  readonly ifDigest: number;
  readonly sideEffects: readonly string[];
}

/** Why a save needs a further {@link Consent}. */
export type Obstacle =
  | { readonly kind: 'conflict'; readonly current: AttachedSchema | undefined }
  | ({ readonly kind: 'sideEffects' } & Consent);

/** Changes the schema of one scope, and never replaces one that the admin has not seen. */
export class SchemaWrites {
  constructor(
    private readonly client: RaftdbClient,
    private readonly scope: SchemaScope,
  ) {}

  dryRun(edit: SchemaEdit, after?: string): Promise<SchemaReport> {
    return this.put(edit, { dryRun: true, after });
  }

  async save(
    edit: SchemaEdit,
    consent: Consent,
  ): Promise<Obstacle | { readonly kind: 'saved'; readonly report: SchemaReport }> {
    const { ifDigest } = consent;
    try {
      const { sideEffects } = await this.put(edit, { dryRun: true, ifDigest });
      if (sideEffects.some((warning) => !consent.sideEffects.includes(warning))) {
        return { kind: 'sideEffects', ifDigest, sideEffects };
      }
      return { kind: 'saved', report: await afterDryRun(ifDigest, (condition) => this.put(edit, condition)) };
    } catch (error) {
      if (!isConflict(error)) {
        throw error;
      }
      const schemas = await this.client.listSchemas();
      return { kind: 'conflict', current: schemas.find((schema) => schemaHref(schema) === schemaHref(this.scope)) };
    }
  }

  async removalWarnings(signal: AbortSignal): Promise<readonly string[]> {
    return (await this.client.previewSchemaDeletion(this.scope, { signal })).warnings;
  }

  /** @returns False if the schema is no longer the one with that digest. */
  async remove(ifDigest: number): Promise<boolean> {
    const { client, scope } = this;
    try {
      await client.previewSchemaDeletion(scope, { ifDigest });
      await afterDryRun(ifDigest, (condition) => client.deleteSchema(scope, condition));
      return true;
    } catch (error) {
      if (!isConflict(error)) {
        throw error;
      }
      return false;
    }
  }

  private put({ text, nested }: SchemaEdit, options: SchemaOptions): Promise<SchemaReport> {
    const json = text.replace(/^\uFEFF/, '');
    requireJson(json, 'schema');
    return this.client.putSchema(this.scope, bigintJson.parse(json) as JsonSchema, { nested, ...options });
  }
}

/** Below feature level 10 a write takes no condition, so the dry run that has just tested it must do (ADR 46). */
async function afterDryRun<T>(ifDigest: number, write: (condition: { ifDigest?: number }) => Promise<T>): Promise<T> {
  try {
    return await write({ ifDigest });
  } catch (error) {
    if (hasCode(error, 'UPGRADE_PENDING') && !error.mayHaveHappened) {
      return write({});
    }
    throw error;
  }
}

function isConflict(error: unknown): boolean {
  return hasCode(error, 'CONDITION_FAILED') && !error.mayHaveHappened;
}
