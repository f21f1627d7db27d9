import { Ajv2020, MissingRefError } from 'ajv/dist/2020.js';
import type { Options, Schema, ValidateFunction } from 'ajv/dist/2020.js';
import { linearPatterns } from './linear-patterns.js';
import { isMultipleOf } from './multiple-of.js';

const dialect = 'https://json-schema.org/draft/2020-12/schema';

/** Ajv keeps an object for each alternative that has failed, and references can multiply their number. */
const keptErrorsMax = 100_000;

/** In generated code: a string, which may come from the schema, or a statement that counts errors. */
const errorCounts = /"(?:\\.|[^"\\])*"|(errors\+\+;|errors = vErrors\.length;)/g;

const options = {
  strict: false,
  strictNumbers: true,
  strictSchema: 'log',
  allowMatchingProperties: true,
  ownProperties: true,
  // Inlining would multiply the size of the code.
  inlineRefs: false,
  meta: false,
  validateSchema: false,
} as const satisfies Options;

let metaValidator: Ajv2020 | undefined;

export interface CompiledSchema {
  /** @throws For a value that needs too much memory. */
  readonly validate: ValidateFunction;
  /** About parts that have no effect. */
  readonly warnings: readonly string[];
}

/** Each schema gets an instance of Ajv, so that none sees the `$id` of another. @throws Error that says why it is unusable. */
export function compileSchema(text: string): CompiledSchema {
  const schema = requireSchema(JSON.parse(text));
  const warnings = new Set<string>();
  const warn = (message: unknown): void => void warnings.add(String(message).replace('strict mode: ', ''));
  const ignore = (): void => undefined;
  const ajv = new Ajv2020({
    ...options,
    logger: { log: ignore, warn, error: ignore },
    code: { regExp: linearPatterns(), process: limitErrors, optimize: false },
  });
  correctKeywords(ajv, warn);
  try {
    return { validate: ajv.compile(schema), warnings: [...warnings] };
  } catch (error) {
    throw error instanceof MissingRefError
      ? new Error(`a $ref must point into the schema itself, since nothing is fetched (${error.missingRef})`)
      : error;
  }
}

function requireSchema(schema: unknown): Schema {
  const { $schema = dialect, $async } = Object(schema) as Record<string, unknown>;
  if ($schema !== dialect && $schema !== `${dialect}#`) {
    throw new Error(`$schema must be ${dialect}, or be left out`);
  }
  // Ajv would return a promise, which passes for success.
  if ($async !== undefined) {
    throw new Error('$async is not supported');
  }
  metaValidator ??= new Ajv2020({ validateFormats: false });
  if (!metaValidator.validate(dialect, schema)) {
    throw new Error(metaValidator.errorsText(metaValidator.errors?.slice(0, 1), { dataVar: 'schema' }));
  }
  return schema as Schema;
}

/** Where Ajv departs from the specification. */
function correctKeywords(ajv: Ajv2020, warn: (message: string) => void): void {
  ajv.removeKeyword('id').addKeyword('$anchor');
  ajv.removeKeyword('multipleOf').addKeyword({
    keyword: 'multipleOf',
    type: 'number',
    errors: false,
    validate: (divisor: number, value: number) => isMultipleOf(value, divisor),
    error: { message: ({ schema: divisor }) => `must be a multiple of ${String(divisor)}` },
  });
  // Ajv would resolve it to the root.
  ajv.removeKeyword('$dynamicRef').addKeyword({
    keyword: '$dynamicRef',
    code: () => {
      throw new Error('$dynamicRef is not supported: use $ref');
    },
  });
  ajv.removeKeyword('format').addKeyword({
    keyword: 'format',
    code: ({ schema: format, parentSchema }) => {
      if (!('pattern' in parentSchema)) {
        warn(`format "${String(format)}" is not checked: use a pattern`);
      }
    },
  });
}

function limitErrors(code: string): string {
  return code.replace(errorCounts, (match, statement?: string) =>
    statement === undefined ? match : `${match}if(errors > ${keptErrorsMax}){throw new RangeError();}`,
  );
}
