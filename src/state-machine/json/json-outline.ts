import { JsonCursor } from '../../shared/lib/json/json-cursor.js';
import { closeBrace, comma, decodeString, faultOf, openBrace } from '../../shared/lib/json/json-scanner.js';
import type { JsonFault, JsonScanOptions } from '../../shared/lib/json/json-scanner.js';

const openBracket = 0x5b;
const closeBracket = 0x5d;

/** What is looked into. All other values are found as texts, and only they are limited by `depthMax`. */
export interface JsonOutlineOptions extends JsonScanOptions {
  /** Names of members whose arrays are looked into, with the objects in them. */
  readonly lists: readonly string[];
  /** How deep such arrays are looked into. */
  readonly listDepthMax: number;
  /** Most elements of such arrays together. Those after them are missing in the outline. */
  readonly elementsMax: number;
}

/** A part of a body. A `text` is exactly as it was written: a view of the body. */
export type JsonPart =
  | { readonly kind: 'text'; readonly text: Uint8Array }
  | { readonly kind: 'object'; readonly members: ReadonlyMap<string, JsonPart> }
  | { readonly kind: 'list'; readonly elements: readonly JsonPart[] };

/** Names and indexes that lead to a part. */
export type JsonPath = readonly (string | number)[];

export type ScannedOutline =
  | { readonly kind: 'outline'; readonly root: JsonPart }
  | { readonly kind: 'duplicateKey'; readonly path: JsonPath }
  | (JsonFault & { readonly path: JsonPath });

/** Finds the JSON value in `body`, and looks into it if it is an object. Reads each byte once. */
export function scanOutline(body: Uint8Array, options: JsonOutlineOptions): ScannedOutline {
  const scan = new OutlineScan(body, options);
  const root = scan.root();
  if (root !== null) {
    return { kind: 'outline', root };
  }
  const { path, cursor, hasDuplicate } = scan;
  return hasDuplicate ? { kind: 'duplicateKey', path } : { ...faultOf(cursor), path };
}

/** Its methods return null or false where the scan stops. */
class OutlineScan {
  readonly cursor: JsonCursor;
  /** Leads to the part that is being read. */
  readonly path: (string | number)[] = [];
  /** Whether the scan stopped because an object has a member twice. */
  hasDuplicate = false;
  private listDepth = 0;
  private elementCount = 0;

  constructor(
    private readonly body: Uint8Array,
    private readonly options: JsonOutlineOptions,
  ) {
    this.cursor = new JsonCursor(body, options.depthMax);
  }

  root(): JsonPart | null {
    this.cursor.skipSpace();
    const root = this.part();
    if (root !== null) {
      this.cursor.skipSpace();
    }
    return this.cursor.isAtEnd ? root : null;
  }

  private part(): JsonPart | null {
    return this.cursor.take(openBrace) ? this.object() : this.text();
  }

  private text(): JsonPart | null {
    const start = this.cursor.offset;
    return this.cursor.skipValue() ? { kind: 'text', text: this.body.subarray(start, this.cursor.offset) } : null;
  }

  private object(): JsonPart | null {
    const members = new Map<string, JsonPart>();
    const isWhole = this.each(closeBrace, () => {
      const start = this.cursor.offset;
      if (!this.cursor.skipName()) {
        return false;
      }
      const name = decodeString(this.body, start, this.cursor.nameEnd);
      this.path.push(name);
      this.hasDuplicate = members.has(name);
      const value = this.hasDuplicate ? null : this.member(name);
      if (value === null) {
        return false;
      }
      members.set(name, value);
      this.path.pop();
      return true;
    });
    return isWhole ? { kind: 'object', members } : null;
  }

  private member(name: string): JsonPart | null {
    const { lists, listDepthMax } = this.options;
    const isList = this.listDepth < listDepthMax && lists.includes(name) && this.cursor.take(openBracket);
    return isList ? this.list() : this.text();
  }

  private list(): JsonPart | null {
    const elements: JsonPart[] = [];
    let index = 0;
    this.listDepth += 1;
    const isWhole = this.each(closeBracket, () => {
      this.path.push(index);
      index += 1;
      this.elementCount += 1;
      const isRead = this.elementCount > this.options.elementsMax ? this.cursor.skipValue() : this.element(elements);
      if (isRead) {
        this.path.pop();
      }
      return isRead;
    });
    this.listDepth -= 1;
    return isWhole ? { kind: 'list', elements } : null;
  }

  private element(elements: JsonPart[]): boolean {
    const element = this.part();
    if (element !== null) {
      elements.push(element);
    }
    return element !== null;
  }

  /** Reads what stands between commas up to `close`. */
  private each(close: number, read: () => boolean): boolean {
    const { cursor } = this;
    cursor.skipSpace();
    if (cursor.take(close)) {
      return true;
    }
    do {
      cursor.skipSpace();
      if (!read()) {
        return false;
      }
      cursor.skipSpace();
    } while (cursor.take(comma));
    return cursor.take(close);
  }
}
