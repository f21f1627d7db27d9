import type { ErrorObject, ValidateFunction } from 'ajv';
import { urlPatternStart } from '../../shared/protocol/schemas.js';
import { oneLine } from '../../shared/lib/one-line.js';
import { compileSchema } from './compile-schema.js';
import { checkedBytesMax, tooCostly } from './engine.js';
import type { Candidate, Compilation, Verdict } from './engine.js';
import { SchemaCache } from './schema-cache.js';

type Failure = ErrorObject<string, Record<string, unknown>>;

/** A call begins no further candidate after this time, so that each has nearly the whole limit of a call. */
const sliceMs = 20;

const textLengthMax = 300;
const warningsMax = 20;
const shownAlternativesMax = 3;

/** The work of an `Engine`, which has the contracts. Nothing here bounds its time. */
export class Evaluator {
  constructor(private readonly cache = new SchemaCache()) {}

  compile(schema: string): Compilation {
    try {
      const compiled = this.cache.get(schema) ?? compileSchema(schema, (source) => this.cache.pattern(source));
      // V8 compiles the function at its first call, and a reference to itself without an end shows there.
      compiled.validate(null);
      this.cache.keep(schema, compiled);
      return { warnings: compiled.warnings.slice(0, warningsMax).map(shortened) };
    } catch (error) {
      const { name, message } = error as Error;
      return { error: name === 'RangeError' ? 'it is too complex, or its references form a loop' : shortened(message) };
    }
  }

  check(schema: string, candidates: readonly Candidate[]): Verdict[] {
    const compiled = this.cache.get(schema);
    if (compiled === undefined) {
      return [];
    }
    const verdicts: Verdict[] = [];
    const untilMs = performance.now() + sliceMs;
    for (const candidate of candidates) {
      if (verdicts.length > 0 && performance.now() > untilMs) {
        break;
      }
      verdicts.push(verdictOf(compiled.validate, candidate));
    }
    this.cache.keep(schema, compiled);
    return verdicts;
  }
}

function verdictOf(validate: ValidateFunction, { segments, json, isBytes }: Candidate): Verdict {
  if (json === null) {
    return isBytes
      ? { path: '', rule: 'type', message: 'must be JSON or text, not bytes' }
      : { path: '', rule: 'limit', message: `must have at most ${checkedBytesMax} bytes to be validated` };
  }
  try {
    const value: unknown = JSON.parse(json);
    if (hasInfinity(value)) {
      return { path: '', rule: 'limit', message: 'has a number that is too large to be validated' };
    }
    const tree = segments.reduceRight<unknown>((inner, name) => ({ [name]: inner }), value);
    return validate(tree) ? null : describe(validate.errors ?? [], segments.length);
  } catch {
    return tooCostly;
  } finally {
    validate.errors = null;
  }
}

/** Ajv would skip `maximum` for it. */
function hasInfinity(value: unknown): boolean {
  return typeof value === 'object'
    ? Object.values(value ?? {}).some(hasInfinity)
    : value === Infinity || value === -Infinity;
}

/**
 * The last error decides. Those before it say why its alternatives have failed, and of these an unknown or missing name comes first.
 * A verdict quotes names and the schema, but never a value, which may be a secret.
 */
function describe(errors: readonly Failure[], depth: number): Verdict {
  const decisive = errors.at(-1);
  if (decisive === undefined) {
    return { path: '', rule: '', message: 'is invalid' };
  }
  const { instancePath: path, keyword: rule } = decisive;
  const rank = (error: Failure): number => (memberOf(error) === undefined ? 1 : 0);
  const reasons = errors
    .slice(0, -1)
    .sort((one, other) => rank(one) - rank(other))
    .slice(0, shownAlternativesMax)
    .map((error) => `${error.instancePath.slice(path.length)} ${messageOf(error)}`.trim());
  const message = messageOf(decisive);
  const segments = path.split('/').slice(1);
  // Above the value, a name is a part of the key.
  const member = segments.length < depth ? undefined : memberOf(decisive);
  return {
    path: shortened(['', ...segments.slice(depth)].join('/')),
    ...(member !== undefined && { member: shortened(member) }),
    rule,
    message: shortened(reasons.length === 0 ? message : `${message} (${reasons.join('; ')})`),
  };
}

function memberOf({ params }: Failure): string | undefined {
  return (refusedName(params) ?? params.missingProperty) as string | undefined;
}

function messageOf({ message = '', params }: Failure): string {
  if (typeof params.pattern === 'string' && params.pattern.startsWith(urlPatternStart)) {
    return 'must be a URL with an allowed scheme, as in scheme://host';
  }
  const named = refusedName(params) ?? params.allowedValues ?? params.allowedValue;
  return named === undefined ? message : `${message}: ${JSON.stringify(named)}`;
}

function refusedName(params: Failure['params']): unknown {
  return params.additionalProperty ?? params.unevaluatedProperty ?? params.propertyName;
}

function shortened(text: string): string {
  return oneLine(text, textLengthMax);
}
