import { CommandFailure, exitCodes } from '../exit-codes.js';
import { decodeText, isDirectory, nameOf, readInput } from '../input.js';
import type { Output } from '../output/output.js';
import { envDocuments, propertiesDocuments } from './flat-documents.js';
import { formatOf, otherFormats } from './formats.js';
import type { DocumentFlags, Format } from './formats.js';
import { jsonDocuments } from './json-documents.js';
import { jsonOf, merged, treeOf } from './json-tree.js';
import { beyondLimit, fileMebibytesMax } from './limits.js';
import { SourceText } from './source-text.js';
import type { SourceDocument } from './source-text.js';
import { yamlDocuments } from './yaml-to-json.js';

export interface ParsedFile {
  readonly source: SourceText;
  readonly format: Format;
  /** At least one. */
  readonly documents: readonly SourceDocument[];
}

const parsers: Readonly<Record<Format, (source: SourceText) => SourceDocument[]>> = {
  yaml: yamlDocuments,
  json: jsonDocuments,
  env: envDocuments,
  properties: propertiesDocuments,
};

/** Reads a configuration file for `config apply` or `import`; `-` is standard input. @throws CommandFailure */
export async function readConfigFile(path: string, flags: DocumentFlags, output: Output): Promise<ParsedFile> {
  if (isDirectory(path)) {
    throw new CommandFailure(`${path} is a directory. Name its files, or use \`raftctl import\`.`, exitCodes.wrongUse);
  }
  const bytes = await readInput(path, { mebibytesMax: fileMebibytesMax.json, remedy: 'Split it into smaller parts.' });
  return parseFile({ name: nameOf(path), bytes }, flags, output);
}

export function parseFile(
  { name, bytes }: { readonly name: string; readonly bytes: Buffer },
  flags: DocumentFlags,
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
  const documents = parsers[format](source);
  if (documents.length === 0) {
    throw source.failure(0, 'the document is empty. If that is intended, write {} in a YAML or JSON file.');
  }
  return { source, format, documents };
}

/** Merges the chosen documents of the files in order. @returns The text of a JSON object. @throws CommandFailure */
export function mergeFiles(
  files: readonly ParsedFile[],
  { document: numbers }: Pick<DocumentFlags, 'document'>,
): string {
  // Beside a file with several documents, the others are read whole.
  const hasChoice = files.some(({ documents }) => documents.length > 1);
  return files
    .flatMap((file) => chosenObjects(file, hasChoice && file.documents.length === 1 ? undefined : numbers))
    .reduce((base, patch) => jsonOf(merged(treeOf(base), treeOf(patch))));
}

function decode(name: string, bytes: Buffer, output: Pick<Output, 'note'>): SourceText {
  try {
    return new SourceText({ name, text: decodeText(bytes, name) }, output);
  } catch {
    const damaged = new SourceText({ name, text: bytes.toString() }, output);
    throw damaged.failure(damaged.text.indexOf('\ufffd'), 'the text is not valid UTF-8. Save it as UTF-8.');
  }
}

function chosenObjects({ source, documents }: ParsedFile, numbers: readonly number[] | undefined): string[] {
  const [, second] = documents;
  if (numbers === undefined && second !== undefined) {
    throw source.failure(
      second.offset,
      `the second of ${documents.length} documents begins. Choose one with --document 1, or merge several with --document 1,2.`,
    );
  }
  return (numbers ?? [1]).map((number) => {
    const document = documents[number - 1];
    if (document === undefined) {
      const problem = `${source.name} has no document ${number}, only ${documents.length}. Correct --document.`;
      throw new CommandFailure(problem, exitCodes.wrongUse);
    }
    const json = document.toJson();
    if (!json.startsWith('{')) {
      throw source.failure(document.offset, `the document is not a YAML mapping or a JSON object. ${otherFormats}`);
    }
    return json;
  });
}
