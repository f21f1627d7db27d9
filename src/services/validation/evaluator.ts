import type { ErrorObject, ValidateFunction } from 'ajv';
import { oneLine } from '../../lib/one-line.js';
import { compileSchema } from './compile-schema.js';
import { checkedBytesMax, tooCostly } from './engine.js';
import type { Candidate, Compilation, Verdict } from './engine.js';

/** A call begins no further candidate after this time, so that each has nearly the whole limit of a call. */
const sliceMs = 20;

const textLengthMax = 300;
const warningsMax = 20;
const shownAlternativesMax = 3;

/** The work of an `Engine`, which has the contracts. Nothing here bounds its time. */
export class Evaluator {
  private readonly compiled = new Map<string, ValidateFunction>();

  compile(schema: string): Compilation {
    try {
      const { validate, warnings } = compileSchema(schema);
      // V8 compiles the function at its first call, and a reference to itself without an end shows there.
      validate(null);
      this.compiled.set(schema, validate);
      return { warnings: warnings.slice(0, warningsMax).map(shortened) };
    } catch (error) {
      const { name, message } = error as Error;
      return { error: name === 'RangeError' ? 'it is too complex, or its references form a loop' : shortened(message) };
    }
  }

  check(schema: string, candidates: readonly Candidate[]): Verdict[] {
    const validate = this.compiled.get(schema);
    const verdicts: Verdict[] = [];
    const untilMs = performance.now() + sliceMs;
    for (const candidate of candidates) {
      if (validate === undefined || (verdicts.length > 0 && performance.now() > untilMs)) {
        break;
      }
      verdicts.push(verdictOf(validate, candidate));
    }
    return verdicts;
  }

  /** Frees the memory of all compiled schemas but one. */
  keepOnly(schema: string): void {
    for (const other of this.compiled.keys()) {
      if (other !== schema) {
        this.compiled.delete(other);
      }
    }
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

/** The last error decides. Those before it say why its alternatives have failed. */
function describe(errors: readonly ErrorObject[], depth: number): Verdict {
  const decisive = errors.at(-1);
  const path = decisive?.instancePath ?? '';
  const reasons = errors
    .slice(0, Math.min(shownAlternativesMax, errors.length - 1))
    .map((error) => `${error.instancePath.slice(path.length)} ${messageOf(error)}`.trim());
  const message = decisive === undefined ? 'is invalid' : messageOf(decisive);
  return {
    path: shortened(['', ...path.split('/').slice(1 + depth)].join('/')),
    rule: decisive?.keyword ?? '',
    message: shortened(reasons.length === 0 ? message : `${message} (${reasons.join('; ')})`),
  };
}

function messageOf({ message = '', params }: ErrorObject<string, Record<string, unknown>>): string {
  const named = params.additionalProperty ?? params.unevaluatedProperty ?? params.allowedValues ?? params.allowedValue;
  return named === undefined ? message : `${message}: ${JSON.stringify(named)}`;
}

function shortened(text: string): string {
  return oneLine(text, textLengthMax);
}
