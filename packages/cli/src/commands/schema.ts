import type { Command } from 'commander';
import { counterWarning } from '../../../../src/shared/protocol/schemas.js';
import type {
  AttachedSchema,
  JsonSchema,
  SchemaDeletion,
  SchemaReport,
  SchemaScope,
  SchemaViolation,
} from '../../../../src/shared/protocol/schemas.js';
import { compactJson } from '../../../client/src/exact-json.js';
import { hasCode } from '../../../client/src/index.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { bigintJson } from '../../../client/src/values/bigint-json.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { Doubts } from '../confirm.js';
import type { ConfirmFlags } from '../confirm.js';
import { jsonOf, treeOf } from '../documents/json-tree.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { schemaSetHelp } from '../help/config.js';
import { checkedJson, decodeText, isYaml, nameOf, readInput } from '../input.js';
import { inLine } from '../output/escape.js';
import { counted, shortened } from '../output/output.js';
import { tableOf } from '../output/table.js';

interface ScopeFlags extends ConfirmFlags {
  readonly prefix?: boolean;
}

interface SetFlags extends ScopeFlags {
  readonly nested?: boolean;
}

export function addSchemaCommands(program: Command): void {
  const schema = program
    .command('schema')
    .description('manage JSON Schemas, which make the store refuse invalid values');
  const scoped = (usage: string): Command => schema.command(usage).option('--prefix', 'treat the key as a prefix');
  scoped('set <key> <file>')
    .alias('put')
    .description('attach a schema in JSON or YAML, and list the values that violate it; - is standard input')
    .option('--nested', 'with --prefix: the schema describes the tree of keys, not each value')
    .option('--dry-run', 'only check the present values; exits with 4 if any violates the schema')
    .option('-y, --yes', 'accept the warnings, such as that values are no longer concealed')
    .addHelpText('after', schemaSetHelp)
    .action(withClient<SetFlags>(setSchema));
  scoped('get <key>').description('print a schema').action(withClient<ScopeFlags>(getSchema));
  schema
    .command('list', { isDefault: true })
    .alias('ls')
    .description('list the schemas')
    .action(withClient(listSchemas));
  scoped('del <key>')
    .aliases(['delete', 'rm'])
    .description('delete a schema; the values stay')
    .option('--dry-run', 'only print the warnings')
    .option('-y, --yes', 'accept that values are no longer concealed, or that lasting versions are discarded')
    .action(withClient<ScopeFlags>(deleteSchema));
}

async function setSchema(context: Context<SetFlags>, key = '', file = ''): Promise<void> {
  const { options, output } = context;
  if (options.nested === true && options.prefix !== true) {
    throw new CommandFailure('--nested needs --prefix.', exitCodes.wrongUse);
  }
  const scope = scopeOf(key, options);
  const { schema, sideEffects } = await reviewedSchema(context, scope, file);
  const report = await putAndCheck(context, scope, schema);
  const { checked, violations, warnings } = report;
  for (const warning of warnings.filter((each) => !sideEffects.includes(each))) {
    output.note(`Warning: ${inLine(warning)}`);
  }
  const action = `${options.dryRun === true ? 'Would attach' : 'Attached'} the schema to ${describe(scope)}`;
  const summary = `${action}: ${counted(checked, 'value')} checked, ${counted(violations.length, 'violation')}`;
  await output.result(report, () => [...violations.map(violationLine), summary].join('\n'));
  if (options.dryRun === true && violations.length > 0) {
    throw new CommandFailure('Present values violate the schema. Correct them, or the schema.', exitCodes.refused);
  }
}

/** Also returns the side effects that it has printed. */
async function reviewedSchema(
  context: Context<SetFlags>,
  scope: SchemaScope,
  file: string,
): Promise<{ schema: JsonSchema; sideEffects: readonly string[] }> {
  const { client, options } = context;
  const doubts = new Doubts(context);
  if ('key' in scope && scope.key.endsWith('/')) {
    doubts.note(`Warning: without --prefix, the schema does not cover the keys under ${JSON.stringify(scope.key)}.`);
  }
  const schema = await readSchema(file, doubts);
  const { sideEffects } = await client.putSchema(scope, schema, { nested: options.nested, dryRun: true });
  for (const warning of sideEffects) {
    doubts[warning.startsWith(counterWarning) ? 'suspect' : 'note'](`Warning: ${inLine(warning)}`);
  }
  await doubts.settle();
  return { schema, sideEffects };
}

async function readSchema(file: string, doubts: Doubts): Promise<JsonSchema> {
  const name = nameOf(file);
  const text = decodeText(await readInput(file, { mebibytesMax: 1, remedy: 'Split the schema by prefix.' }), name);
  if (isYaml(file, text)) {
    const { yamlToJson } = await import('../documents/yaml-to-json.js');
    return bigintJson.parse(yamlToJson({ name, text }, doubts)) as JsonSchema;
  }
  checkedJson(text, name);
  return bigintJson.parse(text) as JsonSchema;
}

/** A response covers a bounded number of values. Dry runs check the rest. */
async function putAndCheck(
  { client, options: { nested, dryRun } }: Context<SetFlags>,
  scope: SchemaScope,
  schema: JsonSchema,
): Promise<Omit<SchemaReport, 'next'>> {
  const first = await client.putSchema(scope, schema, { nested, dryRun });
  const violations = [...first.violations];
  let { checked, next } = first;
  try {
    while (next !== null) {
      const page = await client.putSchema(scope, schema, { nested, dryRun: true, after: next });
      violations.push(...page.violations);
      checked += page.checked;
      next = page.next;
    }
  } catch (error) {
    throw dryRun === true ? error : partialFailure('The schema is attached, but not all values were checked', error);
  }
  return { checked, violations, warnings: first.warnings, sideEffects: first.sideEffects };
}

function violationLine({ key, path, rule, message }: SchemaViolation): string {
  return inLine(`${key}${path === '' ? '' : ` at ${path}`}: ${message} (${rule})`);
}

async function getSchema({ client, options, output }: Context<ScopeFlags>, key = ''): Promise<void> {
  const scope = scopeOf(key, options);
  const found = await findSchema(client, scope);
  if (found === undefined) {
    throw noSchema(scope);
  }
  await output.result(found, () => jsonOf(treeOf(compactJson(found.schema)), '\n'));
}

async function listSchemas({ client, output }: Context<unknown>): Promise<void> {
  const schemas = await client.listSchemas();
  const rowOf = (each: AttachedSchema): readonly string[] => [
    ...('key' in each ? [each.key, 'key'] : [each.prefix, each.nested ? 'nested prefix' : 'prefix']),
    shortened(compactJson(each.schema)),
  ];
  await output.result(schemas, () => tableOf(['KEY', 'SCOPE', 'SCHEMA'], schemas.map(rowOf)));
}

async function deleteSchema(context: Context<ScopeFlags>, key = ''): Promise<void> {
  const { client, options, output } = context;
  const scope = scopeOf(key, options);
  const doubts = new Doubts(context);
  const preview = await previewDeletion(client, scope);
  for (const warning of preview.warnings) {
    doubts.note(`Warning: ${inLine(warning)}`);
  }
  await doubts.settle();
  const isDryRun = options.dryRun === true;
  if (isDryRun ? preview.deleted === 0 : !(await client.deleteSchema(scope))) {
    throw noSchema(scope);
  }
  await output.result(
    { deleted: 1, warnings: preview.warnings },
    () => `${isDryRun ? 'Would delete' : 'Deleted'} the schema of ${describe(scope)}`,
  );
}

/** A node of 0.8.0 refuses the dry run. */
async function previewDeletion(client: RaftdbClient, scope: SchemaScope): Promise<SchemaDeletion> {
  try {
    return await client.previewSchemaDeletion(scope);
  } catch (error) {
    if (!hasCode(error, 'INVALID_PARAMETER')) {
      throw error;
    }
    const warning =
      'This node is too old to tell whether concealed values will show, or lasting versions are discarded.';
    return (await findSchema(client, scope)) ? { deleted: 1, warnings: [warning] } : { deleted: 0, warnings: [] };
  }
}

async function findSchema(client: RaftdbClient, scope: SchemaScope): Promise<AttachedSchema | undefined> {
  return (await client.listSchemas()).find((each) => describe(each) === describe(scope));
}

function scopeOf(key: string, { prefix }: ScopeFlags): SchemaScope {
  return prefix === true ? { prefix: key } : { key };
}

function describe(scope: SchemaScope): string {
  return 'key' in scope ? `the key ${JSON.stringify(scope.key)}` : `the prefix ${JSON.stringify(scope.prefix)}`;
}

function noSchema(scope: SchemaScope): CommandFailure {
  const hint = 'key' in scope ? ' For a prefix, add --prefix.' : '';
  return new CommandFailure(
    `No schema is attached to ${describe(scope)}.${hint} \`raftctl schema list\` shows all schemas.`,
    exitCodes.notFound,
  );
}
