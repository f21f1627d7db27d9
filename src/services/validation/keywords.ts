import { _, str } from 'ajv/dist/2020.js';
import type { Ajv2020, Code, CodeKeywordDefinition, KeywordCxt } from 'ajv/dist/2020.js';
import { isMultipleOf } from './multiple-of.js';

type Keyword = CodeKeywordDefinition & { readonly keyword: string };

/**
 * Replaces the keywords in which Ajv departs from the specification, or takes more than linear time. None may accept a schema that
 * an earlier release cannot compile (ADR 32). `before` keeps Ajv's order, which decides the reported rule.
 */
export function replaceKeywords(ajv: Ajv2020): void {
  ajv.removeKeyword('id').addKeyword('$anchor');
  const contains = withoutItemErrors(ajv.getKeyword('contains') as CodeKeywordDefinition);
  for (const definition of [multipleOf, dynamicRef, format, enumeration, uniqueItems, contains]) {
    ajv.removeKeyword(definition.keyword).addKeyword(definition);
  }
}

const multipleOf: Keyword = {
  keyword: 'multipleOf',
  type: 'number',
  error: { message: ({ schema: divisor }) => `must be a multiple of ${String(divisor)}` },
  code: (context) => {
    context.pass(call(context, isMultipleOf));
  },
};

/** Ajv would resolve it to the root. */
const dynamicRef: Keyword = {
  keyword: '$dynamicRef',
  code: () => {
    throw new Error('$dynamicRef is not supported: use $ref');
  },
};

const format: Keyword = {
  keyword: 'format',
  code: ({ schema: name, parentSchema, it }) => {
    if (!('pattern' in parentSchema)) {
      it.self.logger.warn(`format "${String(name)}" is not checked: use a pattern`);
    }
  },
};

/** Ajv would compare a value with each allowed one. */
const enumeration: Keyword = {
  keyword: 'enum',
  schemaType: 'array',
  before: 'not',
  error: {
    message: 'must be equal to one of the allowed values',
    params: ({ schemaCode }) => _`{allowedValues: ${schemaCode}}`,
  },
  code: (context) => {
    context.pass(call(context, membershipTest(context.schema as unknown[])));
  },
};

/** Ajv would compare each pair of items. */
const uniqueItems: Keyword = {
  keyword: 'uniqueItems',
  type: 'array',
  schemaType: 'boolean',
  before: 'maxContains',
  error: { message: ({ params }) => str`must NOT have duplicate items (items ## ${params.pair} are identical)` },
  code: (context) => {
    if (context.schema === true) {
      const pair = context.gen.const('pair', call(context, firstEqualPair));
      context.setParams({ pair });
      context.pass(_`${pair} === null`);
    }
  },
};

/** Ajv would keep an error for each item that does not match, and copy them all at each `$ref`. */
function withoutItemErrors(contains: CodeKeywordDefinition): Keyword {
  return {
    ...contains,
    keyword: 'contains',
    code: (context) => {
      const checkItem = context.subschema.bind(context);
      context.subschema = (...parameters) => {
        const item = checkItem(...parameters);
        context.reset();
        return item;
      };
      contains.code(context);
    },
  };
}

/** Code that calls a function with the data and the keyword's value. A `validate` keyword would keep its Ajv instance in memory. */
function call({ gen, data, schemaCode }: KeywordCxt, callee: (data: never, keywordValue: never) => unknown): Code {
  return _`${gen.scopeValue('func', { ref: callee })}(${data}, ${schemaCode})`;
}

function membershipTest(allowed: readonly unknown[]): (value: unknown) => boolean {
  if (allowed.length === 0) {
    throw new Error('enum must have non-empty array');
  }
  const scalars = new Set(allowed.filter((value) => !isContainer(value)));
  const containers = new Set(allowed.filter(isContainer).map(canonicalText));
  return (value) =>
    isContainer(value) ? containers.size > 0 && containers.has(canonicalText(value)) : scalars.has(value);
}

/** The positions of two equal items, such as `0 and 3`. */
function firstEqualPair(items: readonly unknown[]): string | null {
  if (items.length < 2) {
    return null;
  }
  const positions = new Map<string, number>();
  for (const [position, item] of items.entries()) {
    const text = canonicalText(item);
    const earlier = positions.get(text);
    if (earlier !== undefined) {
      return `${earlier} and ${position}`;
    }
    positions.set(text, position);
  }
  return null;
}

/** The same for two JSON values exactly if they are equal, whatever the order of their members. */
function canonicalText(value: unknown): string {
  if (Array.isArray(value)) {
    return `[${value.map(canonicalText).join()}]`;
  }
  if (isContainer(value)) {
    const names = Object.keys(value).sort();
    return `{${names.map((name) => `${JSON.stringify(name)}:${canonicalText(value[name])}`).join()}}`;
  }
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
