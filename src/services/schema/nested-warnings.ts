import { oneLine } from '../../shared/lib/one-line.js';
import { isObject, SchemaDocument, subschemasOf } from './schema-document.js';
import type { Keywords } from './schema-document.js';

const warningsMax = 5;
const pathLengthMax = 100;

/** Keywords with subschemas for the same object, and for its members. An item of an array cannot be a folder. */
const sameObjectKeywords = ['allOf', 'anyOf', 'oneOf', 'then', 'else', 'dependentSchemas', 'dependencies'];
const memberKeywords = ['properties', 'patternProperties', 'additionalProperties', 'unevaluatedProperties'];

/** Finds the rules of a nested schema that need several keys of a folder at once, although each key is checked alone. */
export function nestedWarnings(text: string): string[] {
  const root: unknown = JSON.parse(text);
  if (!isObject(root)) {
    return [];
  }
  const warnings = [...possibleFolders(root)].flatMap(([schema, path]) =>
    rulesBetweenMembers(schema).map((rule) =>
      path === ''
        ? `"${rule}" at the top level refuses valid keys, because each key is checked alone: remove it, or store the whole document in one key`
        : `"${rule}" at ${path} refuses valid keys below it, because each key is checked alone: remove it, unless one key holds that whole object`,
    ),
  );
  return [...new Set(warnings)].slice(0, warningsMax);
}

/** The subschemas that can describe a folder, each with its first place in the tree. */
function possibleFolders(root: Keywords): Map<Keywords, string> {
  const document = new SchemaDocument(root);
  const paths = new Map([[root, '']]);
  const add = (schema: unknown, path: string): void => {
    if (isObject(schema) && !paths.has(schema)) {
      paths.set(schema, oneLine(path, pathLengthMax));
    }
  };
  for (const [schema, path] of paths) {
    add(document.trailOf(schema).at(-1), path);
    for (const [, subschema] of sameObjectKeywords.flatMap((keyword) => subschemasOf(schema, keyword))) {
      add(subschema, path);
    }
    for (const keyword of memberKeywords) {
      for (const [name, subschema] of subschemasOf(schema, keyword)) {
        add(subschema, `${path}/${keyword === 'properties' ? name : '*'}`);
      }
    }
  }
  return paths;
}

function rulesBetweenMembers(schema: Keywords): string[] {
  const hasNames = (list: unknown): boolean => Array.isArray(list) && list.length > 0;
  return [
    ...(hasNames(schema.required) ? ['required'] : []),
    ...(typeof schema.minProperties === 'number' && schema.minProperties > 1 ? ['minProperties'] : []),
    ...['dependentRequired', 'dependencies'].filter((rule) => Object.values(schema[rule] ?? {}).some(hasNames)),
  ];
}
