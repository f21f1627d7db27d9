import { Comment, Pair, parseLines } from 'dot-properties';
import { parse } from 'dotenv';
import { jsonOf } from './json-tree.js';
import type { SourceDocument, SourceText } from './source-text.js';

interface Assignment {
  readonly offset: number;
  readonly name: string;
  readonly value: string;
}

/** A line of a `.env` file. An assignment has a name, and a value whose quotes may span more lines. */
const envStatement =
  /(?:export[ \t]+)?([\w.-]+)(?:[ \t]*=|:(?= ))([ \t]*(["'`])(?:\\\3|(?!\3)[^])*\3(?=[ \t]*(?:#|$))|[^\n]*)|\S[^\n]*/gm;

/** Reads `.env` as dotenv does. The library skips what it does not understand, so it gets one checked value at a time. */
export function envDocuments(source: SourceText): SourceDocument[] {
  const statements = [...source.text.matchAll(envStatement)].filter(([text]) => !text.startsWith('#'));
  const assignments = statements.map(({ index: offset, 1: name, 2: text = '', 3: quote }) => {
    if (name === undefined) {
      throw source.failure(offset, 'expected NAME=value or a # comment. A name has only A-Z, a-z, 0-9, _, . and -.');
    }
    if (quote === undefined && /^\s*["'`]/.test(text)) {
      throw source.failure(offset, 'a quote is not closed, or text follows it. Enclose the whole value in quotes.');
    }
    if (quote === undefined && /^[^#]*(?<!\s)#/.test(text)) {
      throw source.failure(offset, 'this # is ambiguous. Quote the value, or put a space before a comment.');
    }
    return { offset, name, value: parse(`value=${text}`).value ?? '' };
  });
  return documentsOf(source, assignments);
}

/** Reads Java's `.properties`. In Spring's files, the comment `#---` or `!---` separates documents. */
export function propertiesDocuments(source: SourceText): SourceDocument[] {
  const groups: Assignment[][] = [[]];
  for (const line of parseLines(source.text, true)) {
    const [offset] = line.range;
    if (line instanceof Pair) {
      const escapes = source.text.slice(offset, line.range.at(-1)).match(/\\(?:u[\da-fA-F]{4}|.)/g);
      if (escapes?.includes('\\u') === true) {
        throw source.failure(offset, '\\u needs four hexadecimal digits. Write a backslash as \\\\.');
      }
      if (/^(["']).*\1$/.test(source.text.slice(line.range[2], line.range[3]))) {
        source.warn(offset, 'in a .properties file, the quotes are part of the value. Remove or escape them.');
      }
      groups.at(-1)?.push({ offset, name: line.key, value: line.value });
    } else if (line instanceof Comment && /^[#!]---\s*$/.test(line.comment)) {
      groups.push([]);
    }
  }
  // Comments before the first separator are a header.
  const firstEmpty = groups.findIndex((assignments, index) => index > 0 && assignments.length === 0);
  return groups.flatMap((assignments, index) =>
    documentsOf(source, assignments).map((document) => ({
      ...document,
      followsEmpty: firstEmpty !== -1 && firstEmpty < index,
    })),
  );
}

/** One document, or none without assignments. */
function documentsOf(source: SourceText, assignments: readonly Assignment[]): SourceDocument[] {
  const toJson = (): string => {
    const members = new Map<string, string>();
    for (const { offset, name, value } of assignments) {
      source.checkString(offset, `${name}=${value}`);
      const json = JSON.stringify(value);
      if ((members.get(name) ?? json) !== json) {
        source.warn(offset, `the key ${JSON.stringify(name)} appears twice. The last value is used.`);
      }
      members.set(name, json);
    }
    return jsonOf(members);
  };
  return assignments.slice(0, 1).map(({ offset }) => ({ offset, toJson }));
}
