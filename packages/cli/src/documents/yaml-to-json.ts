import { isAlias, isMap, isScalar, isSeq, parseAllDocuments, Scalar, visit } from 'yaml';
import type { Document, ErrorCode, Node, YAMLMap } from 'yaml';
import { rawJson } from '../../../client/src/exact-json.js';
import type { Output } from '../output/output.js';
import { Blank, expandedJson } from './expand-yaml.js';
import { SourceText } from './source-text.js';
import type { SourceDocument } from './source-text.js';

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

/** In place of messages that quote the source, or speak of the library's options. */
const causes: Readonly<Partial<Record<ErrorCode, string>>> = {
  NON_STRING_KEY: 'Keys must be strings',
  BAD_DQ_ESCAPE: 'Invalid escape sequence',
  BAD_SCALAR_START: 'A value starts with a reserved character',
  RESOURCE_EXHAUSTION: 'The document is nested too deeply',
  TAG_RESOLVE_FAILED: 'Unresolved tag. A string that begins with ! needs quotes',
};

/** Converts a file with one YAML document to JSON text. @throws CommandFailure */
export function yamlToJson(
  file: { readonly name: string; readonly text: string },
  output: Pick<Output, 'note'>,
): string {
  const source = new SourceText(file, output);
  const [first, second] = yamlDocuments(source);
  if (first === undefined) {
    throw source.failure(0, 'the document is empty.');
  }
  if (second !== undefined) {
    throw source.failure(second.offset, 'a second YAML document begins. Put each in its own file.');
  }
  return first.toJson();
}

/** The documents that are not empty. Numbers keep all their digits. @throws CommandFailure */
export function yamlDocuments(source: SourceText): SourceDocument[] {
  // Text from a web page can be valid YAML with another structure than it seems to have.
  const falseSpace = source.text.search(/^[ -]*(?:\w[\w.-]*:)?(?! )\p{Zs}/mu);
  if (falseSpace !== -1) {
    source.warn(falseSpace, 'YAML reads a no-break space as text. Use plain spaces to indent, and after a colon.');
  }
  const documents: readonly Document.Parsed[] = parseAllDocuments(source.text, parseOptions);
  const [problem] = documents.flatMap(({ errors, warnings }) => [...errors, ...warnings]);
  if (problem !== undefined) {
    // What follows a colon is a part of the source.
    const cause = causes[problem.code] ?? problem.message.replace(/\b: .*/s, '');
    throw source.failure(
      problem.pos[0],
      `invalid YAML. ${cause}. Check the indentation, and quote special characters.`,
    );
  }
  return [...documents.entries()]
    .filter(([, { contents }]) => !isScalar(contents) || contents.value !== null)
    .map(([position, document], index) => ({
      offset: document.range[0],
      followsEmpty: position > index,
      toJson: (onBlank) => {
        convertNodes(document, source);
        return expandedJson(document, source.name, onBlank);
      },
    }));
}

/** Checks the document, and prepares its scalars for {@link expandedJson}. */
function convertNodes(document: Document.Parsed, source: SourceText): void {
  const anchors = new Map<string | undefined, Node>();
  visit(document, {
    Pair: (_, pair) => {
      const { key, value } = pair;
      if (isScalar(key) && key.type === 'PLAIN' && key.value === '<<' && !isMergeable(value, anchors)) {
        throw source.failure(key.range?.[0], '<< merges only mappings. Quote it to use it as a name.');
      }
      if (isScalar(key) && isBlank(value)) {
        // An existing node stays, because it may have an anchor.
        pair.value = Object.assign(value ?? new Scalar(null), { value: new Blank(key.range?.[0]) });
      }
    },
    Node: (role, node, ancestors) => {
      anchors.set(node.anchor, node);
      if (isAlias(node)) {
        const target = anchors.get(node.source);
        if (target === undefined || ancestors.includes(target)) {
          const problem = target === undefined ? 'has no anchor before it' : 'refers to its own parent';
          throw source.failure(node.range?.[0], `an alias ${problem}. Quote a string that begins with *.`);
        }
      } else if (isMap(node)) {
        refuseDuplicates(node, source);
      } else if (!isSeq(node)) {
        convertScalar(node, role === 'key', source);
      }
    },
  });
}

/** An alias without an anchor passes, because it gets its own message. */
function isMergeable(value: unknown, anchors: ReadonlyMap<string | undefined, Node>): boolean {
  const resolve = (node: unknown): unknown => (isAlias(node) ? anchors.get(node.source) : node);
  const target = resolve(value);
  return (isSeq(target) ? target.items.map(resolve) : [target]).every((node) => node === undefined || isMap(node));
}

function isBlank(node: unknown): boolean {
  return node === null || (isScalar(node) && node.value === null && node.source === '' && node.tag === undefined);
}

function refuseDuplicates({ items }: YAMLMap, source: SourceText): void {
  const names = new Set<unknown>();
  for (const { value, range } of items.map(({ key }) => key).filter(isScalar)) {
    if (names.has(value) && value !== '<<') {
      throw source.duplicate(range?.[0], value);
    }
    names.add(value);
  }
}

function convertScalar(scalar: Scalar, isKey: boolean, source: SourceText): void {
  const { value, type, tag } = scalar;
  const offset = scalar.range?.[0];
  source.checkString(offset, value);
  if (typeof value === 'number' || typeof value === 'bigint') {
    checkNumber(scalar, source);
    scalar.value = rawJson(numberJson(scalar, source));
  } else if (!isKey && type === 'PLAIN' && tag === undefined && isFormerBoolean(value)) {
    source.warn(offset, 'yes, no, on and off are strings in YAML 1.2. Write true or false, or quote the value.');
  }
}

function isFormerBoolean(value: unknown): boolean {
  return typeof value === 'string' && /^(?:yes|no|on|off)$/i.test(value);
}

/** Finds what was probably meant as a string, such as a postal code or a commit hash. */
function checkNumber({ value, source: text = '', range }: Scalar, source: SourceText): void {
  const offset = range?.[0];
  if (/^[-+]?0\d/.test(text)) {
    throw source.failure(offset, 'a number with a leading zero is ambiguous. Quote it, or remove the zero.');
  }
  if (/\d/.test(text) && !Number.isFinite(Number(value))) {
    throw source.failure(offset, 'JavaScript would read this number as Infinity. Quote it to store a string.');
  }
  if (/^(?=.{7})\d+e\d+$/.test(text)) {
    source.warn(offset, 'this value is a number with an exponent. If it is a commit hash, quote it.');
  }
}

function numberJson({ value, source: text = '', range }: Scalar, source: SourceText): string {
  if (typeof value === 'bigint' && text !== '-0') {
    return value.toString();
  }
  const parts = /^(?:\+|(-))?(\d*)(?:(\.\d+)|\.)?(e[-+]?\d+)?$/i.exec(text);
  if (parts === null) {
    throw source.failure(range?.[0], 'JSON has no such number. Quote it to store a string.');
  }
  const [, sign = '', whole = '', fraction = '', exponent = ''] = parts;
  return sign + (whole === '' ? '0' : whole) + fraction + exponent;
}
