import type { JsonFormat } from './json-format.js';

const source = Symbol('JSON text');

/** A stored value as its JSON text. Parsing it would rewrite numbers and escapes, and reorder or drop fields. */
export interface RawJson {
  readonly [source]: string;
}

/**
 * Wraps JSON text, so that a client with {@link exactJson} writes it unchanged: `put(key, rawJson(text))`.
 *
 * @param text - Valid JSON.
 */
export function rawJson(text: string): RawJson | null {
  // The client refuses anything but `null` itself that serializes as `null`.
  return text === 'null' ? null : { [source]: text };
}

export function isRawJson(value: object): value is RawJson {
  return source in value;
}

/**
 * A format for the option `json` that does not parse values. `exactJson.stringify(value)` returns the stored text of a
 * value that was read, and writing that value stores the same text.
 */
export const exactJson = { parse, stringify } satisfies JsonFormat;

function parse(response: string): unknown {
  // This cannot match inside a string, where quotes are escaped.
  const storedMember = /[{,]\s*"(?:value|previous)"\s*:/g;
  const values: (RawJson | null)[] = [];
  let outline = '';
  let end = 0;
  while (storedMember.test(response)) {
    const start = storedMember.lastIndex;
    outline += `${response.slice(end, start)}${values.length}`;
    end = endOfValue(response, start);
    values.push(rawJson(response.slice(start, end).trim()));
    storedMember.lastIndex = end;
  }
  const parsed: unknown = JSON.parse(outline + response.slice(end));
  if (values.length > 0) {
    insertValues(parsed, values);
  }
  return parsed;
}

/** Replaces each index in an outline with its value. A reviver would make `JSON.parse` several times as slow. */
function insertValues(outline: unknown, values: readonly (RawJson | null)[]): void {
  if (Array.isArray(outline)) {
    for (const element of outline) {
      insertValues(element, values);
    }
  } else if (typeof outline === 'object' && outline !== null) {
    const members = outline as Record<string, unknown>;
    for (const name of Object.keys(members)) {
      if (name === 'value' || name === 'previous') {
        members[name] = values[members[name] as number];
      } else {
        insertValues(members[name], values);
      }
    }
  }
}

function stringify(value: unknown): string {
  return textOf(value, '', new Set()) ?? 'null';
}

/** Follows `JSON.stringify` in everything but {@link RawJson} and `bigint`. @param ancestors - The objects that contain the value. */
function textOf(given: unknown, name: string, ancestors: Set<object>): string | undefined {
  const { toJSON } = (given ?? {}) as { readonly toJSON?: unknown };
  const value: unknown = typeof toJSON === 'function' && typeof given !== 'bigint' ? toJSON.call(given, name) : given;
  if (typeof value === 'bigint') {
    return String(value);
  }
  if (typeof value !== 'object' || value === null) {
    return JSON.stringify(value);
  }
  if (isRawJson(value)) {
    return value[source];
  }
  if (isBoxed(value)) {
    return JSON.stringify(value);
  }
  if (ancestors.has(value)) {
    throw new TypeError('A value must be JSON-serializable: this one contains itself.');
  }
  ancestors.add(value);
  const text = Array.isArray(value) ? arrayText(value, ancestors) : objectText(value, ancestors);
  ancestors.delete(value);
  return text;
}

function arrayText(elements: readonly unknown[], ancestors: Set<object>): string {
  return `[${Array.from(elements, (element, index) => textOf(element, String(index), ancestors) ?? 'null').join(',')}]`;
}

function objectText(object: object, ancestors: Set<object>): string {
  const members = Object.entries(object).flatMap(([name, member]) => {
    const text = textOf(member, name, ancestors);
    return text === undefined ? [] : [`${JSON.stringify(name)}:${text}`];
  });
  return `{${members.join(',')}}`;
}

function isBoxed(value: object): boolean {
  return /^\[object (?:Number|String|Boolean|BigInt)\]$/.test(Object.prototype.toString.call(value));
}

/** The content of a JSON string. Any other JSON stays as it is. */
export function unquoted(json: string): string {
  if (!json.startsWith('"')) {
    return json;
  }
  return json.includes('\\') ? (JSON.parse(json) as string) : json.slice(1, json.lastIndexOf('"'));
}

/** JSON on one line: only the whitespace between tokens is removed. */
export function compactJson(value: unknown): string {
  const json = stringify(value);
  if (!/[ \t\r\n]/.test(json)) {
    return json;
  }
  let compact = '';
  let end = 0;
  for (let quote = json.indexOf('"'); quote !== -1; quote = json.indexOf('"', end)) {
    compact += json.slice(end, quote).replace(/\s+/g, '');
    end = closingQuote(json, quote) + 1;
    compact += json.slice(quote, end);
  }
  return compact + json.slice(end).replace(/\s+/g, '');
}

/** How deeply the arrays and objects of a JSON text are nested. */
export function depthOf(json: string): number {
  let open = 0;
  let depth = 0;
  for (let index = 0; index < json.length; index += 1) {
    const character = json[index];
    if (character === '"') {
      index = closingQuote(json, index);
    } else if (character === '{' || character === '[') {
      open += 1;
      depth = Math.max(depth, open);
    } else if (character === '}' || character === ']') {
      open -= 1;
    }
  }
  return depth;
}

/** Where the value at `start` of valid JSON ends. */
function endOfValue(json: string, start: number): number {
  let open = 0;
  let end = start;
  for (; end < json.length; end += 1) {
    const character = json[end];
    const closes = character === '}' || character === ']';
    if (open === 0 && (closes || character === ',')) {
      break;
    }
    if (character === '"') {
      end = closingQuote(json, end);
    } else if (character === '{' || character === '[') {
      open += 1;
    } else if (closes) {
      open -= 1;
    }
  }
  return end;
}

function closingQuote(json: string, opening: number): number {
  for (let index = json.indexOf('"', opening + 1); index >= 0; index = json.indexOf('"', index + 1)) {
    let backslashes = 0;
    while (json[index - 1 - backslashes] === '\\') {
      backslashes += 1;
    }
    if (backslashes % 2 === 0) {
      return index;
    }
  }
  return json.length;
}
