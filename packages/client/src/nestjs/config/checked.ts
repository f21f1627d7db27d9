import { messageWithoutValue, pathOf } from '../../schemas/standard-schema.js';
import type { SchemaIssue } from '../../schemas/standard-schema.js';
import { isBytes } from '../../values/bytes.js';
import { deepCopy } from '../../values/deep-copy.js';
import { isDocument } from './config-options.js';
import type { ConfigOptions } from './config-options.js';

const shownIssuesMax = 20;

/** Issues can contain stored values, so they are kept off the errors, which programs log. */
const issuesOfErrors = new WeakMap<object, readonly SchemaIssue[]>();

/** What the schema makes of a document or a tree. @throws Error that names the invalid members; whatever the schema throws. */
export async function checked<Values>(value: unknown, options: ConfigOptions<Values>): Promise<Values> {
  const { schema } = options;
  if (schema === undefined) {
    if (typeof value !== 'object' || value === null || isBytes(value)) {
      throw invalid([{ message: 'expected a JSON object' }], value, options);
    }
    return value as Values;
  }
  // Schemas of ArkType are functions too.
  if (!('~standard' in schema)) {
    return schema(deepCopy(value));
  }
  const result = await schema['~standard'].validate(deepCopy(value));
  if (result.issues !== undefined) {
    throw invalid(result.issues, value, options);
  }
  return result.value;
}

/** The paths that an error of {@link checked} blames, also if a function has passed on the error of Zod or Valibot. */
export function blamedPaths(error: unknown): string[][] {
  const thrown = Object(error) as { readonly issues?: unknown };
  const issues = issuesOfErrors.get(thrown) ?? thrown.issues;
  return Array.from(Array.isArray(issues) ? issues : [], (issue) => Object(issue) as SchemaIssue).flatMap((issue) =>
    // Zod reports all unknown names of an object in one issue.
    'keys' in issue && Array.isArray(issue.keys)
      ? issue.keys.map((name) => [...pathOf(issue), String(name)])
      : [pathOf(issue)],
  );
}

function invalid(issues: readonly SchemaIssue[], value: unknown, options: ConfigOptions<unknown>): Error {
  const faults = [...issues]
    .slice(0, shownIssuesMax)
    .map((issue) => `${placeOf(pathOf(issue), options)}: ${messageWithoutValue(issue, value)}`);
  const rest = issues.length > faults.length ? `; and ${issues.length - faults.length} more` : '';
  const error = new Error(`The stored configuration is invalid. ${faults.join('; ')}${rest}`);
  issuesOfErrors.set(error, issues);
  return error;
}

function placeOf(path: readonly string[], options: ConfigOptions<unknown>): string {
  if (!isDocument(options)) {
    return options.prefix + path.join('/');
  }
  return path.length === 0 ? options.key : `${options.key} at ${path.join('.')}`;
}
