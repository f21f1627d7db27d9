import type { JsonFormat } from './json-format.js';

const source = Symbol('JSON text');

/** A stored value as its JSON text. Parsing it would rewrite numbers and escapes, and reorder or drop members. */
export interface RawJson {
  readonly [source]: string;
}

/** @param text - Valid JSON. The client refuses anything but `null` itself that serializes as `null`. */
export function rawJson(text: string): RawJson | null {
  return text === 'null' ? null : { [source]: text };
}

/** For the option `json`: stored values in responses stay {@link RawJson}, and are written as they are. */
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
  const revive = (name: string, found: unknown): unknown =>
    name === 'value' || name === 'previous' ? values[found as number] : found;
  return JSON.parse(outline + response.slice(end), values.length === 0 ? undefined : revive);
}

function stringify(value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return JSON.stringify(value ?? null);
  }
  if (source in value) {
    return (value as RawJson)[source];
  }
  if (Array.isArray(value)) {
    return `[${value.map(stringify).join(',')}]`;
  }
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${stringify(member)}`).join(',')}}`;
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
  let index = opening + 1;
  while (index < json.length && json[index] !== '"') {
    index += json[index] === '\\' ? 2 : 1;
  }
  return index;
}
