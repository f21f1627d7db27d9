import type {
  AttachedSchema,
  JsonSchema,
  SchemaDeletion,
  SchemaList,
  SchemaReport,
  SchemaScope,
} from '../../../../src/shared/protocol/schemas.js';
import { callOptionsOf } from '../check-options.js';
import { queryOf } from '../keys.js';
import type { Namespace } from '../namespace.js';
import type { ReadOptions } from '../reader.js';
import type { CallOptions } from '../requests/call.js';
import type { Requester } from '../requests/requester.js';
import { bigintJson } from '../values/bigint-json.js';
import { jsonOf } from '../values/checked-json.js';

export interface PublishOptions extends CallOptions {
  /** Only checks the stored values, and returns the `violations`. */
  readonly dryRun?: boolean | undefined;
  /** Continues a dry run. Pass the `next` of the previous report. */
  readonly after?: string | undefined;
}

export interface SchemaCondition extends CallOptions {
  /**
   * The call fails with `CONDITION_FAILED` unless the present schema has this `digest`. With 0, there must be none. It needs
   * feature level 10, except in a dry run.
   */
  readonly ifDigest?: number;
}

export interface SchemaOptions extends PublishOptions, SchemaCondition {
  /** The schema describes the tree below the prefix: the key `db/port` is validated as `{ db: { port: value } }`. */
  readonly nested?: boolean | undefined;
}

/** The requests behind the client's methods for schemas, within its namespace. */
export class SchemaRequests {
  constructor(
    private readonly requester: Requester,
    private readonly names: Namespace,
  ) {}

  async put(scope: SchemaScope, schema: JsonSchema, given: SchemaOptions): Promise<SchemaReport> {
    const { requester, names } = this;
    if (typeof (Object(schema) as Record<string, unknown>).parse === 'function') {
      throw new TypeError('putSchema takes a JSON Schema. For a Zod schema, use publishSchema or z.toJSONSchema().');
    }
    const { nested, dryRun, after } = given;
    const query = { ...this.target(scope, given), nested, 'dry-run': dryRun, after: after && names.fullPrefix(after) };
    const report = await requester.json<Omit<SchemaReport, 'sideEffects'>>({
      ...callOptionsOf(given),
      ...(dryRun === true ? { kind: 'read' } : { kind: 'write', idempotencyKey: requester.newIdempotencyKey() }),
      method: 'PUT',
      path: `/schema${queryOf(query)}`,
      body: jsonOf(schema, requester.format, 'schema'),
    });
    const violations = report.violations.map((violation) => ({ ...names.relativeItem(violation), scope }));
    // A node of 0.8.0 knows one side effect, and reports it only as a warning.
    const sideEffects = report.warnings.filter((warning) => warning.includes('stop concealing'));
    return { sideEffects, ...report, violations, next: report.next && names.relative(report.next) };
  }

  async list({ level, ...options }: CallOptions & Pick<ReadOptions, 'level'>): Promise<AttachedSchema[]> {
    const { requester, names } = this;
    const text = await requester.text({
      ...options,
      kind: 'read',
      method: 'GET',
      path: `/schema${queryOf({ level })}`,
    });
    // The program's format would take a member named `value` for a stored value.
    const { schemas } = (requester.format === JSON ? JSON : bigintJson).parse(text) as SchemaList;
    return schemas
      .filter((each) => ('key' in each ? each.key : each.prefix).startsWith(names.prefix))
      .map((each) => ('key' in each ? names.relativeItem(each) : { ...each, prefix: names.relative(each.prefix) }));
  }

  async delete(scope: SchemaScope, given: SchemaCondition): Promise<boolean> {
    const { requester } = this;
    const { deleted } = await requester.json<{ deleted: number }>({
      ...callOptionsOf(given),
      kind: 'write',
      idempotencyKey: requester.newIdempotencyKey(),
      method: 'DELETE',
      path: `/schema${queryOf(this.target(scope, given))}`,
    });
    return deleted > 0;
  }

  /** A node of 0.8.0 refuses the parameter, and deletes nothing. */
  previewDeletion(scope: SchemaScope, given: SchemaCondition): Promise<SchemaDeletion> {
    const path = `/schema${queryOf({ ...this.target(scope, given), 'dry-run': true })}`;
    return this.requester.json<SchemaDeletion>({ ...callOptionsOf(given), kind: 'read', method: 'DELETE', path });
  }

  /** The parameters that name a schema. */
  private target(scope: SchemaScope, condition: SchemaCondition): SchemaScope & Pick<SchemaCondition, 'ifDigest'> {
    if ('ifDigest' in condition && condition.ifDigest === undefined) {
      throw new TypeError(
        'ifDigest is undefined, so the change would be unconditional. Nodes of 0.8.0 report no digest.',
      );
    }
    return { ...this.fullScope(scope), ifDigest: condition.ifDigest };
  }

  private fullScope(given: SchemaScope): SchemaScope {
    const scope = checkedScope(given);
    return 'key' in scope ? { key: this.names.full(scope.key) } : { prefix: this.names.fullPrefix(scope.prefix) };
  }
}

/** The scope with exactly one member. @throws TypeError */
export function checkedScope(scope: SchemaScope): SchemaScope {
  const { key, prefix } = Object(scope) as Record<string, unknown>;
  if (typeof key === 'string' && prefix === undefined) {
    return { key };
  }
  if (typeof prefix === 'string' && key === undefined) {
    return { prefix };
  }
  throw new TypeError("The scope of a schema must be like { key: 'a' } or { prefix: 'a/' }.");
}
