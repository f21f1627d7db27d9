import type {
  AttachedSchema,
  JsonSchema,
  SchemaList,
  SchemaReport,
  SchemaScope,
} from '../../../../src/shared/protocol/schemas.js';
import { queryOf } from '../keys.js';
import type { Namespace } from '../namespace.js';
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

export interface SchemaOptions extends PublishOptions {
  /** The schema describes the tree below the prefix: the key `db/port` is validated as `{ db: { port: value } }`. */
  readonly nested?: boolean | undefined;
}

/** The requests behind the client's methods for schemas, within its namespace. */
export class SchemaRequests {
  constructor(
    private readonly requester: Requester,
    private readonly names: Namespace,
  ) {}

  async put(
    scope: SchemaScope,
    schema: JsonSchema,
    { nested, dryRun, after, ...options }: SchemaOptions,
  ): Promise<SchemaReport> {
    const { requester, names } = this;
    if (typeof (Object(schema) as Record<string, unknown>).parse === 'function') {
      throw new TypeError('putSchema takes a JSON Schema. For a Zod schema, use publishSchema or z.toJSONSchema().');
    }
    const query = { ...this.fullScope(scope), nested, 'dry-run': dryRun, after: after && names.fullPrefix(after) };
    const report = await requester.json<SchemaReport>({
      ...options,
      ...(dryRun === true ? { kind: 'read' } : { kind: 'write', idempotencyKey: requester.newIdempotencyKey() }),
      method: 'PUT',
      path: `/schema${queryOf(query)}`,
      body: jsonOf(schema, requester.format, 'schema'),
    });
    const violations = report.violations.map((violation) => ({ ...names.relativeItem(violation), scope }));
    return { ...report, violations, next: report.next && names.relative(report.next) };
  }

  async list(options: CallOptions): Promise<AttachedSchema[]> {
    const { requester, names } = this;
    const text = await requester.text({ ...options, kind: 'read', method: 'GET', path: '/schema' });
    // The program's format would take a member named `value` for a stored value.
    const { schemas } = (requester.format === JSON ? JSON : bigintJson).parse(text) as SchemaList;
    return schemas
      .filter((each) => ('key' in each ? each.key : each.prefix).startsWith(names.prefix))
      .map((each) => ('key' in each ? names.relativeItem(each) : { ...each, prefix: names.relative(each.prefix) }));
  }

  async delete(scope: SchemaScope, options: CallOptions): Promise<boolean> {
    const { requester } = this;
    const call = { ...options, method: 'DELETE', path: `/schema${queryOf(this.fullScope(scope))}` } as const;
    const { deleted } = await requester.json<{ deleted: number }>({
      ...call,
      kind: 'write',
      idempotencyKey: requester.newIdempotencyKey(),
    });
    return deleted > 0;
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
