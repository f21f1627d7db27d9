import type { Document } from 'yaml';
import { valueDepthMax } from '../../../../src/shared/rules/limits.js';
import { exactJson } from '../../../client/src/exact-json.js';
import { messageOf } from '../../../client/src/message-of.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { beyondLimit, treeLimits } from './limits.js';
import type { BlankMember } from './source-text.js';

const aliasesMax = 10_000;
const expandedValuesMax = 2_000_000;

/** Stands for the null of a {@link BlankMember}, so that it is recognized wherever aliases and merge keys repeat it. */
export class Blank {
  constructor(readonly offset: number | undefined) {}
}

/** The JSON text of a document. Aliases can make a small document huge or deep, so size and depth are checked on the way. */
export function expandedJson(document: Document.Parsed, name: string, onBlank?: (blank: BlankMember) => void): string {
  let characters = 0;
  let values = 0;
  const path: string[] = [];
  const childText = (child: unknown, key: unknown): string => {
    path.push(String(key));
    const text = textOf(child);
    path.pop();
    return text;
  };
  const textOf = (value: unknown): string => {
    if (path.length > valueDepthMax) {
      throw invalid(`${name} is nested deeper than ${valueDepthMax} levels.`);
    }
    values += 1;
    if (values > expandedValuesMax) {
      throw beyondLimit(name, `${expandedValuesMax} values once its aliases are expanded`);
    }
    if (value instanceof Map) {
      return `{${Array.from(value, ([key, member]) => `${textOf(key)}:${childText(member, key)}`).join(',')}}`;
    }
    if (Array.isArray(value)) {
      return `[${value.map(childText).join(',')}]`;
    }
    if (value instanceof Blank) {
      onBlank?.({ offset: value.offset, path: [...path] });
      return 'null';
    }
    const text = exactJson.stringify(value);
    characters += text.length;
    if (characters > treeLimits.mebibytesMax * 2 ** 20) {
      throw beyondLimit(name, `${treeLimits.mebibytesMax} MiB once its aliases are expanded`);
    }
    return text;
  };
  return textOf(resolveAliases(document, name));
}

function resolveAliases(document: Document.Parsed, name: string): unknown {
  try {
    return document.toJS({ mapAsMap: true, maxAliasCount: aliasesMax });
  } catch (error) {
    const reason = messageOf(error).replace(/: .*/s, '');
    throw invalid(`${name} has an unusable alias. ${reason}. Quote a string that begins with *.`);
  }
}

function invalid(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
