import { CommandFailure, exitCodes } from '../exit-codes.js';
import { decodeText, isDirectory, nameOf, readInput } from '../input.js';
import type { Output } from '../output/output.js';
import { envDocuments, propertiesDocuments } from './flat-documents.js';
import { formatOf } from './formats.js';
import type { DocumentFlags, Format } from './formats.js';
import { jsonDocuments } from './json-documents.js';
import { beyondLimit, fileMebibytesMax } from './limits.js';
import { SourceText } from './source-text.js';
import type { SourceDocument } from './source-text.js';
import { yamlDocuments } from './yaml-to-json.js';

export interface ParsedFile {
  readonly source: SourceText;
  readonly format: Format;
  /** Only an override can have none. */
  readonly documents: readonly SourceDocument[];
}

interface ReadOptions extends DocumentFlags {
  /** Whether an earlier file has values, so that this one needs none. */
  readonly isOverride?: boolean;
}

const parsers: Readonly<Record<Format, (source: SourceText) => SourceDocument[]>> = {
  yaml: yamlDocuments,
  json: jsonDocuments,
  env: envDocuments,
  properties: propertiesDocuments,
};

/** Reads a configuration file for `config apply` or `import`; `-` is standard input. @throws CommandFailure */
export async function readConfigFile(
  path: string,
  flags: ReadOptions,
  output: Pick<Output, 'note'>,
): Promise<ParsedFile> {
  if (isDirectory(path)) {
    throw new CommandFailure(`${path} is a directory. Name its files, or use \`raftctl import\`.`, exitCodes.wrongUse);
  }
  const bytes = await readInput(path, { mebibytesMax: fileMebibytesMax.json, remedy: 'Split it into smaller parts.' });
  return parseFile({ name: nameOf(path), bytes }, flags, output);
}

export function parseFile(
  { name, bytes }: { readonly name: string; readonly bytes: Buffer },
  flags: ReadOptions,
  output: Pick<Output, 'note'>,
): ParsedFile {
  const source = decode(name, bytes, output);
  const format = flags.format ?? formatOf(source);
  if (bytes.length > fileMebibytesMax[format] * 2 ** 20) {
    throw beyondLimit(name, `${fileMebibytesMax[format]} MiB for the format ${format}`);
  }
  if (source.text.includes('\0')) {
    throw source.failure(source.text.indexOf('\0'), 'the text contains a NUL character. Save it as UTF-8.');
  }
  if (source.text.trimStart().startsWith('```')) {
    throw source.failure(source.text.indexOf('`'), 'the text is in a Markdown code block. Remove the ``` lines.');
  }
  if (source.text.includes('\u001b[')) {
    source.warn(
      source.text.indexOf('\u001b['),
      "a terminal's color codes are read as text. Save the file without colors.",
    );
  }
  const documents = parsers[format](source);
  if (documents.length === 0) {
    checkEmpty(source, flags);
  }
  return { source, format, documents };
}

function checkEmpty(source: SourceText, { isOverride }: ReadOptions): void {
  if (isOverride !== true) {
    throw source.failure(0, 'the document is empty. If that is intended, write {} in a YAML or JSON file.');
  }
  // No text at all is what a program leaves that has failed to generate or decrypt the overrides.
  if (source.text.trim() === '') {
    throw source.failure(0, 'the document is empty. If it should override nothing, put a comment in it.');
  }
}

function decode(name: string, bytes: Buffer, output: Pick<Output, 'note'>): SourceText {
  try {
    return new SourceText({ name, text: decodeText(bytes, name) }, output);
  } catch {
    const damaged = new SourceText({ name, text: bytes.toString() }, output);
    throw damaged.failure(damaged.text.indexOf('\ufffd'), 'the text is not valid UTF-8. Save it as UTF-8.');
  }
}
