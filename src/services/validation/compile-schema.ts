import { Ajv2020, MissingRefError } from 'ajv/dist/2020.js';
import type { Options, Schema, ValidateFunction } from 'ajv/dist/2020.js';
import { dialect } from './engine.js';
import { replaceKeywords } from './keywords.js';
import { linearPatterns } from './linear-patterns.js';
import type { Pattern, PatternLookup } from './linear-patterns.js';

/** The memory of a compiled schema, as measured on Node.js 20. Code is held as source and as bytecode. */
const estimatedBytes = {
  base: 3072,
  perSchemaCharacter: 8,
  perContainer: 48,
  perFunction: 1024,
  perCodeCharacter: 2,
} as const;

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
  readonly patterns: readonly Pattern[];
  /** An estimate of its memory, without the patterns. */
  readonly bytes: number;
}

/** Each schema gets an instance of Ajv, so that none sees the `$id` of another. @throws Error that says why it is unusable. */
export function compileSchema(text: string, sharedPattern: PatternLookup): CompiledSchema {
  const schema = requireSchema(JSON.parse(text));
  const warnings = new Set<string>();
  const warn = (message: unknown): void => void warnings.add(String(message).replace('strict mode: ', ''));
  const ignore = (): void => undefined;
  const { regExp, patterns } = linearPatterns(sharedPattern);
  const { base, perSchemaCharacter, perContainer, perFunction, perCodeCharacter } = estimatedBytes;
  let bytes = base + text.length * perSchemaCharacter + (text.match(/[[{]/g)?.length ?? 0) * perContainer;
  const finishCode = (generated: string): string => {
    const code = limitErrors(generated);
    bytes += perFunction + code.length * perCodeCharacter;
    return code;
  };
  const ajv = new Ajv2020({
    ...options,
    logger: { log: ignore, warn, error: ignore },
    code: { regExp, process: finishCode, optimize: false },
  });
  replaceKeywords(ajv);
  try {
    const validate = ajv.compile(schema);
    return { validate, warnings: [...warnings], patterns: [...patterns.values()], bytes };
  } catch (error) {
    throw error instanceof MissingRefError
      ? new Error(`a $ref must point into the schema itself, since nothing is fetched (${error.missingRef})`)
      : error;
  }
}

function requireSchema(schema: unknown): Schema {
  const { $schema = dialect, $async } = Object(schema) as Record<string, unknown>;
  if ($schema !== dialect && $schema !== `${dialect}#`) {
    throw new Error(`$schema must be ${dialect} or http://json-schema.org/draft-07/schema#, or be left out`);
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

function limitErrors(code: string): string {
  return code.replace(errorCounts, (match, statement?: string) =>
    statement === undefined ? match : `${match}if(errors > ${keptErrorsMax}){throw new RangeError();}`,
  );
}
