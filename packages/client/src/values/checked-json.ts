import { exactJson, isRawJson } from '../exact-json.js';
import { isStandard } from '../json-format.js';
import type { JsonFormat } from '../json-format.js';
import { isBytes } from './bytes.js';
import { replacesInstance, writesOwnForm } from './format-probe.js';
import type { Name } from './format-probe.js';

/** A part of a value that JSON would change. */
interface Loss {
  /** From the value to the part, such as `.tags[2]`. */
  readonly path: string;
  /** The type of the part, never its contents. */
  readonly type: string;
  /** What would happen to it, and the remedy. */
  readonly problem: string;
}

type Members = Readonly<Record<string, unknown>>;

/** Far more than the store accepts. It ends the search in a value that contains itself. */
const depthMax = 1000;

const binary =
  'would not be read back as bytes. Encode it as base64, or store a Uint8Array as the whole value of a key';

/** Built-in objects whose contents JSON does not see, whatever members they have. */
const builtInProblems = new Map([
  ['Map', 'would be stored as {}. Convert it with Object.fromEntries()'],
  ['Set', 'would be stored as {}. Convert it with Array.from()'],
  ['Promise', 'would be stored as {}. Await it first'],
  ['RegExp', 'would be stored as {}. Store its source and flags'],
  ['Error', 'would lose its message. Store the fields that you need'],
  ['ArrayBuffer', binary],
  ['SharedArrayBuffer', binary],
]);

/**
 * Serializes a value. Accepts `toJSON`, the own fields of class instances, undefined members of objects, and whatever a custom format
 * writes differently than `JSON` does.
 *
 * @param place - What the error calls the value.
 * @throws TypeError if any part would be changed or dropped.
 */
export function jsonOf(value: unknown, format: JsonFormat, place = 'value'): string {
  const loss = new LossFinder(format).inPart(value, null, 0);
  const text = loss === null ? format.stringify(value) : undefined;
  if (text === undefined || (text === 'null' && value !== null)) {
    const { path, type, problem } =
      loss ?? lossOf(typeof value, `would be stored as ${text ?? 'nothing'}. Check its toJSON, or the option json`);
    throw new TypeError(`A value must be JSON-serializable: ${place}${path} (${type}) ${problem}.`);
  }
  return text;
}

class LossFinder {
  constructor(private readonly format: JsonFormat) {}

  inPart(part: unknown, name: Name, depth: number): Loss | null {
    if (isJsonPrimitive(part)) {
      return null;
    }
    if (depth > depthMax) {
      throw new TypeError('A value must be JSON-serializable: this one contains itself, or is nested too deeply.');
    }
    if (this.acceptsAsBigint(part)) {
      return null;
    }
    const loss = this.inJsonForm(jsonFormOf(part, name), name, depth);
    return loss === null || this.isHandled(part, name, loss) ? null : { ...loss, path: stepTo(name) + loss.path };
  }

  /** A format that does not know BigInt throws, so there is no need to probe it for each one. */
  private acceptsAsBigint(part: unknown): boolean {
    return typeof part === 'bigint' && this.format !== JSON;
  }

  private inJsonForm(form: unknown, name: Name, depth: number): Loss | null {
    if (typeof form !== 'object' || form === null) {
      return this.acceptsAsBigint(form) ? null : primitiveLoss(form, name);
    }
    if (Array.isArray(form)) {
      return this.inElements(form, depth + 1);
    }
    const names = Object.keys(form);
    if (names.length === 0 && isRawJson(form)) {
      const isDropped = this.format.stringify(form) === '{}' && exactJson.stringify(form) !== '{}';
      return isDropped ? lossOf('rawJson', 'would be stored as {}. Create the client with json: exactJson') : null;
    }
    const loss = Object.getPrototypeOf(form) === Object.prototype ? null : instanceLoss(form, names.length > 0);
    return loss ?? this.inMembers(form as Members, names, depth + 1);
  }

  private inElements(elements: readonly unknown[], depth: number): Loss | null {
    let loss: Loss | null = null;
    for (let index = 0; loss === null && index < elements.length; index += 1) {
      loss = this.inPart(elements[index], index, depth);
    }
    return loss;
  }

  private inMembers(object: Members, names: readonly string[], depth: number): Loss | null {
    for (const name of names) {
      const loss = this.inPart(object[name], name, depth);
      if (loss !== null) {
        return loss;
      }
    }
    return null;
  }

  /** Whether the format has its own way to write the part with the loss, or a class instance around it. */
  private isHandled(part: unknown, name: Name, { path }: Loss): boolean {
    if (isStandard(this.format) || (path !== '' && (Array.isArray(part) || isPlain(part as object)))) {
      return false;
    }
    return path === '' ? writesOwnForm(this.format, part, name) : replacesInstance(this.format, part as object, name);
  }
}

function isJsonPrimitive(part: unknown): boolean {
  return typeof part === 'string' || typeof part === 'boolean' || part === null || Number.isFinite(part);
}

/** What `JSON.stringify` writes in place of a part. */
function jsonFormOf(part: unknown, name: Name): unknown {
  const { toJSON } = (part ?? {}) as { readonly toJSON?: unknown };
  if (typeof toJSON !== 'function' || isBytes(part)) {
    return part;
  }
  // An invalid date becomes null. Formatting a valid one would take longer than the rest of the search.
  return toJSON === Date.prototype.toJSON || tagOf(part) === 'Date'
    ? Number(part)
    : toJSON.call(part, String(name ?? ''));
}

function primitiveLoss(part: unknown, name: Name): Loss | null {
  const stored = `would be stored as ${typeof name === 'number' ? 'null' : 'nothing'}`;
  switch (typeof part) {
    case 'number':
      return Number.isFinite(part)
        ? null
        : lossOf('NaN, Infinity or an invalid Date', 'would be stored as null. Store null or a string instead');
    case 'bigint':
      return lossOf('bigint', 'has no form in plain JSON. Convert it to a string, or leave out the option json');
    case 'undefined':
      return typeof name === 'string' ? null : lossOf('undefined', `${stored}. Use null instead`);
    case 'function':
    case 'symbol':
      return lossOf(typeof part, `${stored}. Remove it`);
    default:
      return null;
  }
}

function instanceLoss(instance: object, hasFields: boolean): Loss | null {
  const tag = tagOf(instance);
  if (['Number', 'String', 'Boolean', 'BigInt'].includes(tag)) {
    return primitiveLoss(instance.valueOf(), null);
  }
  const problem = ArrayBuffer.isView(instance) ? binary : builtInProblems.get(tag);
  if (problem !== undefined) {
    return lossOf(classOf(instance), problem);
  }
  // A class with methods and without public fields keeps its state out of sight.
  const hidesState = !hasFields && (tag !== 'Object' || (!isPlain(instance) && hasMethods(instance)));
  return hidesState
    ? lossOf(classOf(instance), 'would be stored as {}. Convert it to a plain object, or give it a toJSON method')
    : null;
}

function lossOf(type: string, problem: string): Loss {
  return { path: '', type, problem };
}

function stepTo(name: Name): string {
  if (name === null) {
    return '';
  }
  return typeof name === 'string' && /^[A-Za-z_$][\w$]*$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
}

function tagOf(part: unknown): string {
  return Object.prototype.toString.call(part).slice('[object '.length, -1);
}

function classOf(instance: object): string {
  const name = (instance.constructor as { readonly name: string } | undefined)?.name ?? '';
  return name === '' || name === 'Object' ? tagOf(instance) : name;
}

/** Also of another realm. */
function isPlain(object: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function hasMethods(instance: object): boolean {
  return Reflect.ownKeys(Object.getPrototypeOf(instance) as object).some((name) => name !== 'constructor');
}
