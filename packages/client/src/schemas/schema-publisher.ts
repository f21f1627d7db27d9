import { isConcealed } from '../../../../src/shared/protocol/concealed.js';
import { pointerOf } from '../../../../src/shared/protocol/json-pointer.js';
import type { SchemaReport, SchemaScope, SchemaViolation } from '../../../../src/shared/protocol/schemas.js';
import { callOptionsOf } from '../check-options.js';
import { hasCode, RaftdbError } from '../errors.js';
import { exactJson } from '../exact-json.js';
import type { JsonFormat } from '../json-format.js';
import { asSentence, messageOf } from '../message-of.js';
import type { Reader } from '../reader.js';
import type { CallOptions } from '../requests/call.js';
import { bigintJson } from '../values/bigint-json.js';
import type { PublishableSchema } from './conversion.js';
import { documentSchema, folderSchema } from './published-schema.js';
import { checkedScope } from './schema-requests.js';
import type { PublishOptions, SchemaRequests } from './schema-requests.js';
import { messageWithoutValue, pathOf } from './standard-schema.js';
import type { SchemaIssue } from './standard-schema.js';
import { uncheckedWarnings } from './unchecked-members.js';

export interface PublishDocumentOptions extends PublishOptions {
  /** Publishes the schema of a key even if the stored document breaks it. */
  readonly force?: boolean | undefined;
}

/** Attaches an application's schema, and reports where the application would disagree with the store. */
export class SchemaPublisher {
  constructor(
    private readonly requests: SchemaRequests,
    private readonly reader: Pick<Reader, 'get' | 'history'>,
    private readonly format: JsonFormat,
  ) {}

  async publish(
    given: SchemaScope,
    schema: PublishableSchema,
    { force, ...options }: PublishDocumentOptions,
  ): Promise<SchemaReport> {
    const scope = checkedScope(given);
    const unchecked = uncheckedWarnings('key' in scope ? scope.key : scope.prefix, schema);
    const report = await ('key' in scope
      ? this.publishDocument(scope.key, schema, { ...options, force })
      : this.requests.put(scope, folderSchema(schema), { ...options, nested: true }));
    // The store's own warning about a format does not name the member.
    const others = report.warnings.filter((warning) => unchecked.length === 0 || !warning.startsWith('format "'));
    return { ...report, warnings: [...others, ...unchecked] };
  }

  private async publishDocument(
    key: string,
    schema: PublishableSchema,
    { force, ...options }: PublishDocumentOptions,
  ): Promise<SchemaReport> {
    const published = documentSchema(schema);
    const trial = await this.requests.put({ key }, published, { ...options, dryRun: true });
    const violations =
      trial.violations.length > 0 ? trial.violations : await this.validate(key, schema, callOptionsOf(options));
    const deletion = trial.checked === 0 ? await this.deletionWarnings(key, callOptionsOf(options)) : [];
    // A retry of the real request would be compared with itself, and so not warn about the schema that it has replaced.
    const warnings = [...trial.warnings, ...deletion];
    if (options.dryRun === true) {
      return { ...trial, violations, warnings };
    }
    // New replicas would start on an earlier version, and one obsolete member would block every edit of the others.
    if (force !== true && violations[0] !== undefined) {
      throw refusal(violations[0]);
    }
    const report = await this.requests.put({ key }, published, options);
    return {
      ...report,
      violations: report.violations.length > 0 ? report.violations : violations,
      warnings,
      sideEffects: trial.sideEffects,
    };
  }

  private async deletionWarnings(key: string, options: CallOptions): Promise<string[]> {
    try {
      const { value: newest } = await this.reader.history(key, { ...options, pageSize: 1 }).next();
      const warning = `${JSON.stringify(key)} was deleted, so new replicas may start on any recent version that fits the schema. Write the document before you deploy.`;
      return newest?.type === 'delete' ? [warning] : [];
    } catch (error) {
      if (hasCode(error, 'KEY_NOT_FOUND')) {
        return [];
      }
      throw error;
    }
  }

  /** Runs the schema on the stored document, as a replica will. */
  private async validate(key: string, schema: PublishableSchema, options: CallOptions): Promise<SchemaViolation[]> {
    const stored = await this.reader.get(key, { ...options, level: 'consistent' });
    if (stored === undefined) {
      return [];
    }
    const value: unknown = this.format === exactJson ? bigintJson.parse(exactJson.stringify(stored)) : stored;
    const issue = await firstIssue(schema, value);
    if (issue === undefined) {
      return [];
    }
    const reason = isConcealed(documentSchema(schema))
      ? 'whose message is concealed'
      : `which says: ${messageWithoutValue(issue, value)}`;
    const message = `is rejected by the application's schema, ${reason}`;
    return [{ key, path: pointerOf(pathOf(issue)), rule: 'application', message, scope: { key } }];
  }
}

function refusal(violation: SchemaViolation): RaftdbError {
  const { key, path, message } = violation;
  return new RaftdbError(
    `The schema was not published, because the stored document breaks it: ${JSON.stringify(key)}${path && ` at ${path}`} ${asSentence(message)} Change the document or the schema, or pass { force: true }.`,
    { code: 'SCHEMA_VIOLATION', status: null, details: { violation } },
  );
}

/** What a refinement throws counts as an issue, as it does in a replica. */
async function firstIssue(schema: PublishableSchema, value: unknown): Promise<SchemaIssue | undefined> {
  try {
    return (await schema['~standard'].validate?.(value))?.issues?.[0];
  } catch (error) {
    return { message: messageOf(error) };
  }
}
