import { isScalar, LineCounter, parseAllDocuments, visit } from 'yaml';
import type { Document, Scalar, YAMLMap } from 'yaml';
import { valueDepthMax } from '../../../../src/state-machine/commands/values.js';
import { exactJson, rawJson } from '../../../client/src/exact-json.js';
import { messageOf } from '../../../client/src/message-of.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Output } from '../output/output.js';
import { beyondLimit, treeLimits } from './limits.js';

/** Names the file and the line of an offset. */
type Locate = (offset: number | undefined) => string;

const aliasesMax = 10_000;
const expandedValuesMax = 2_000_000;
const parseOptions = {
  merge: true,
  stringKeys: true,
  intAsBigInt: true,
  // JSON has no form for `!!binary`, `!!set` and the like.
  resolveKnownTags: false,
  // A pretty error quotes its line, which may hold a secret.
  prettyErrors: false,
  // The library's check takes quadratic time.
  uniqueKeys: false,
} as const;

/** Converts one YAML document to JSON text. Numbers keep all their digits. @throws CommandFailure */
export function yamlToJson(
  { name, text }: { readonly name: string; readonly text: string },
  output: Pick<Output, 'note'>,
): string {
  const lineCounter = new LineCounter();
  const locate: Locate = (offset) => `${name}, line ${Math.max(1, lineCounter.linePos(offset ?? 0).line)}`;
  const documents = parseAllDocuments(text.replace(/\r\n?/g, '\n'), { ...parseOptions, lineCounter });
  const document = onlyDocument(documents, locate);
  visit(document, {
    Map: (_, map) => {
      refuseDuplicates(map, locate);
    },
    Scalar: (role, scalar) => {
      const { value, type, tag, range } = scalar;
      if (typeof value === 'number' || typeof value === 'bigint') {
        scalar.value = rawJson(numberJson(scalar, locate));
      } else if (role !== 'key' && type === 'PLAIN' && tag === undefined && isFormerBoolean(value)) {
        output.note(
          `Warning: ${locate(range?.[0])}: ${value} is a string in YAML 1.2. Write true or false, or quote it.`,
        );
      }
    },
  });
  return jsonOf(resolveAliases(document, name), name);
}

function onlyDocument(documents: readonly Document.Parsed[], locate: Locate): Document.Parsed {
  const [problem] = documents.flatMap(({ errors, warnings }) => [...errors, ...warnings]);
  if (problem !== undefined) {
    // What follows a colon is a part of the source.
    const reason = problem.code === 'NON_STRING_KEY' ? 'Keys must be strings' : problem.message.replace(/\b: .*/s, '');
    throw invalid(
      `${locate(problem.pos[0])}: invalid YAML. ${reason}. Check the indentation, and quote special characters.`,
    );
  }
  const [first, second] = documents.filter(({ contents }) => !isScalar(contents) || contents.value !== null);
  if (first === undefined) {
    throw invalid(`${locate(0)}: the document is empty.`);
  }
  if (second !== undefined) {
    throw invalid(`${locate(second.range[0])}: a second YAML document begins. Put each in its own file.`);
  }
  return first;
}

function refuseDuplicates({ items }: YAMLMap, locate: Locate): void {
  const names = new Set<unknown>();
  for (const { value, range } of items.map(({ key }) => key).filter(isScalar)) {
    if (names.has(value) && value !== '<<') {
      throw invalid(`${locate(range?.[0])}: the key ${JSON.stringify(value)} appears twice. Remove one.`);
    }
    names.add(value);
  }
}

function numberJson({ value, source = '', range }: Scalar, locate: Locate): string {
  if (/^[-+]?0\d/.test(source)) {
    throw invalid(`${locate(range?.[0])}: a number with a leading zero is ambiguous. Quote it, or remove the zero.`);
  }
  if (typeof value === 'bigint') {
    return value.toString();
  }
  const parts = /^(?:\+|(-))?(\d*)(?:(\.\d+)|\.)?(e[-+]?\d+)?$/i.exec(source);
  if (parts === null) {
    throw invalid(`${locate(range?.[0])}: JSON has no such number. Quote it to store a string.`);
  }
  const [, sign = '', whole = '', fraction = '', exponent = ''] = parts;
  return sign + (whole === '' ? '0' : whole) + fraction + exponent;
}

function isFormerBoolean(value: unknown): value is string {
  return typeof value === 'string' && /^(?:yes|no|on|off)$/i.test(value);
}

function resolveAliases(document: Document.Parsed, name: string): unknown {
  try {
    return document.toJS({ mapAsMap: true, maxAliasCount: aliasesMax });
  } catch (error) {
    const reason = messageOf(error).replace(/: .*/s, '');
    throw invalid(`${name} has an unusable alias. ${reason}. Quote a string that begins with *.`);
  }
}

/** Aliases can make a small document huge or circular, so size and depth are checked on the way. */
function jsonOf(root: unknown, name: string): string {
  let characters = 0;
  let values = 0;
  const textOf = (value: unknown, depth: number): string => {
    if (depth > valueDepthMax) {
      throw invalid(`${name} is nested deeper than ${valueDepthMax} levels, or an alias refers to its own parent.`);
    }
    values += 1;
    if (values > expandedValuesMax) {
      throw beyondLimit(name, `${expandedValuesMax} values once its aliases are expanded`);
    }
    if (value instanceof Map) {
      return `{${Array.from(value, ([key, member]) => `${textOf(key, depth)}:${textOf(member, depth + 1)}`).join(',')}}`;
    }
    if (Array.isArray(value)) {
      return `[${value.map((element) => textOf(element, depth + 1)).join(',')}]`;
    }
    const text = exactJson.stringify(value);
    characters += text.length;
    if (characters > treeLimits.mebibytesMax * 2 ** 20) {
      throw beyondLimit(name, `${treeLimits.mebibytesMax} MiB once its aliases are expanded`);
    }
    return text;
  };
  return textOf(root, 0);
}

function invalid(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
