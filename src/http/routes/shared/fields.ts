import { Problem } from '../../index.js';
import type { ProblemCode } from '../../index.js';
import { decodeText } from '../../../shared/lib/bytes.js';
import { oneLine } from '../../../shared/lib/one-line.js';
import { decodeString } from '../../../shared/lib/json/json-scanner.js';
import { scanOutline } from '../../../state-machine/index.js';
import type { JsonOutlineOptions, JsonPart, JsonPath } from '../../../state-machine/index.js';
import { faultText } from './key-body.js';

/** Characters of a name that a refusal shows. */
const SHOWN_NAME_MAX = 64;

/** Numbers and flags are not longer, in bytes. */
const SCALAR_BYTES_MAX = 16;

const quote = 0x22;
const noText = new Uint8Array(0);

/** A part of a body, and where it is. */
export interface Part {
  /** As JavaScript writes it: `then[2].key`. Empty: the body itself. */
  readonly path: string;
  readonly part: JsonPart;
}

/** A body, read once, so that a long one takes no longer than one of `POST /key`. @throws Problem INVALID_JSON. */
export function rootOf(body: Uint8Array, options: JsonOutlineOptions): Part {
  const scanned = scanOutline(body, options);
  switch (scanned.kind) {
    case 'outline':
      return { path: '', part: scanned.root };
    case 'duplicateKey':
      throw problemAt(pathText(scanned.path), 'This field occurs twice. Send it once.', 'INVALID_JSON');
    case 'tooDeep':
      throw problemAt(pathText(scanned.path), faultText(body, scanned), 'INVALID_JSON');
    case 'notJson':
      throw new Problem('INVALID_JSON', faultText(body, scanned));
  }
}

/** The members of an object. Whatever is wrong with one is a problem that names its path. */
export class Fields {
  private constructor(
    readonly path: string,
    private readonly members: ReadonlyMap<string, JsonPart>,
  ) {}

  /** @throws Problem INVALID_JSON if the part is no object. */
  static of({ path, part }: Part): Fields {
    if (part.kind !== 'object') {
      throw problemAt(path, 'Send an object: {...}.', 'INVALID_JSON');
    }
    return new Fields(path, part.members);
  }

  has(name: string): boolean {
    return this.members.has(name);
  }

  /** Refuses members with other names. @throws Problem INVALID_PARAMETER. */
  requireOnly(names: readonly string[]): void {
    for (const name of this.members.keys()) {
      if (!names.includes(name)) {
        throw problemAt(pathIn(this.path, name), `Unknown field. Valid fields: ${names.join(', ')}.`);
      }
    }
  }

  /** @throws Problem INVALID_PARAMETER if there is no such member; what `read` throws. */
  required<Value>(name: string, read: (part: Part) => Value): Value {
    const part = this.members.get(name);
    if (part === undefined) {
      throw problemAt(pathIn(this.path, name), 'This required field is missing.');
    }
    return read({ path: memberPath(this.path, name), part });
  }

  /** @returns `absent` if there is no such member. */
  optional<Value, Absent>(name: string, read: (part: Part) => Value, absent: Absent): Value | Absent {
    return this.has(name) ? this.required(name, read) : absent;
  }
}

/** The elements of an array. @throws Problem INVALID_PARAMETER. */
export function elementsOf({ path, part }: Part): readonly Part[] {
  if (part.kind !== 'list') {
    throw problemAt(path, 'Send an array: [...].');
  }
  return part.elements.map((element, index) => ({ path: pathIn(path, index), part: element }));
}

/** A value of any kind, exactly as it was given. Empty if the part was looked into: then it stands for no value. */
export function valueOf({ part }: Part): Uint8Array {
  return part.kind === 'text' ? part.text : noText;
}

export function isNull(part: Part): boolean {
  return scalarOf(part) === 'null';
}

/** A text in quotes; empty if the part is anything else. */
export function textOrEmpty(part: Part): string {
  return valueOf(part)[0] === quote ? textOf(part) : '';
}

/** @throws Problem INVALID_PARAMETER. */
export function textOf(part: Part): string {
  const value = valueOf(part);
  if (value[0] !== quote) {
    throw problemAt(part.path, 'Send a string in quotes.');
  }
  return decodeString(value);
}

/** Decodes a string in base64 of either alphabet, with or without padding and line breaks. @throws Problem INVALID_PARAMETER. */
export function base64Of(part: Part): Uint8Array {
  const digits = textOf(part)
    .replace(/\s/g, '')
    .replace(/={1,2}$/, '');
  // Node would skip what it cannot decode.
  if (/[^\w+/-]/.test(digits) || digits.length % 4 === 1) {
    throw problemAt(part.path, 'This is not base64. Encode the bytes, or leave out "encoding" to send a string.');
  }
  return new Uint8Array(Buffer.from(digits, 'base64'));
}

/** @throws Problem INVALID_PARAMETER. */
export function flagOf(part: Part): boolean {
  const text = scalarOf(part);
  if (text !== 'true' && text !== 'false') {
    throw problemAt(part.path, 'Send true or false.');
  }
  return text === 'true';
}

/** Reads a whole number within the bounds. Its functions throw Problem INVALID_PARAMETER. */
export function wholeNumber({ min, max }: { readonly min: number; readonly max: number }): (part: Part) => number {
  return (part) => {
    const text = scalarOf(part);
    const number = /^\d+$/.test(text) ? Number(text) : NaN;
    if (!(number >= min && number <= max)) {
      throw problemAt(part.path, `Send an integer from ${min} to ${max}, without a decimal point or an exponent.`);
    }
    return number;
  };
}

/** Reads one of some texts. Its functions throw Problem INVALID_PARAMETER. */
export function oneOf<Text extends string>(texts: readonly Text[]): (part: Part) => Text {
  return (part) => {
    const given = valueOf(part)[0] === quote ? textOf(part) : null;
    const known = texts.find((text) => text === given);
    if (known === undefined) {
      throw problemAt(part.path, `Send one of ${texts.map((text) => `"${text}"`).join(', ')}.`);
    }
    return known;
  };
}

/** A problem that names the JSON path of the field. */
export function problemAt(path: string, detail: string, code: ProblemCode = 'INVALID_PARAMETER'): Problem {
  return new Problem(code, `${path === '' ? 'The body' : path}: ${detail}`);
}

/** Adds the path to the problem that `check` throws. */
export function checkedAt<Value>(path: string, check: () => Value): Value {
  try {
    return check();
  } catch (error) {
    throw error instanceof Problem ? problemAt(path, error.detail, error.code) : error;
  }
}

/** A path as JavaScript writes it. */
function pathText(path: JsonPath): string {
  return path.reduce<string>(pathIn, '');
}

function pathIn(path: string, step: string | number): string {
  return typeof step === 'number' ? `${path}[${step}]` : memberPath(path, oneLine(step, SHOWN_NAME_MAX));
}

/** @param name - Must be safe to show. */
function memberPath(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

/** The text of a number or a flag; empty if it is too long for one. */
function scalarOf(part: Part): string {
  const value = valueOf(part);
  return value.length > SCALAR_BYTES_MAX ? '' : decodeText(value);
}
