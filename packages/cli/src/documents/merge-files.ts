import { pathText } from '../config/paths.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import { otherFormats } from './formats.js';
import type { DocumentFlags } from './formats.js';
import { jsonOf, merged, treeOf } from './json-tree.js';
import type { JsonTree } from './json-tree.js';
import type { ParsedFile } from './read-document.js';
import type { BlankMember, SourceText } from './source-text.js';

interface Layer {
  readonly source: SourceText;
  readonly json: string;
  readonly blanks: readonly BlankMember[];
}

/** Merges the chosen documents of the files in order, to the text of a JSON object. @throws CommandFailure */
export function mergeFiles(
  files: readonly ParsedFile[],
  { document: numbers }: Pick<DocumentFlags, 'document'>,
): string {
  // Beside a file with several documents, the others are read whole.
  const hasChoice = files.some(({ documents }) => documents.length > 1);
  const [base, ...overrides] = files
    .filter(({ documents }) => documents.length > 0)
    .flatMap((file) => chosenLayers(file, hasChoice && file.documents.length === 1 ? undefined : numbers));
  const json = base?.json ?? '{}';
  // A single file may be too large to hold as a tree.
  return overrides.length === 0 ? json : withOverrides(treeOf(json), overrides);
}

function chosenLayers({ source, documents }: ParsedFile, numbers: readonly number[] | undefined): Layer[] {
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
    if (numbers !== undefined && document.followsEmpty === true) {
      source.warn(document.offset, `this is document ${number}, because documents without values are not counted.`);
    }
    const blanks: BlankMember[] = [];
    const json = document.toJson((blank) => blanks.push(blank));
    if (!json.startsWith('{')) {
      throw source.failure(document.offset, `the document is not a YAML mapping or a JSON object. ${otherFormats}`);
    }
    return { source, json, blanks };
  });
}

function withOverrides(base: JsonTree, overrides: readonly Layer[]): string {
  let result = base;
  const deletions = overrides.flatMap(({ source, json, blanks }) => {
    const before = result;
    result = merged(before, treeOf(json));
    return blanks.map((blank) => ({ ...blank, source, deleted: blank.path.reduce(memberOf, before) }));
  });
  for (const { source, offset, path, deleted } of deletions) {
    const count = countLost({ deleted, final: path.reduce(memberOf, result) });
    if (count > 0) {
      source.warn(
        offset,
        `${inLine(pathText(path))} has no value, which deletes ${counted(count, 'earlier value')}. ${deleted instanceof Map ? 'Write {}' : 'Remove the line'} to override nothing, or write null to delete.`,
      );
    }
  }
  return jsonOf(result);
}

/** A merge does not descend into arrays. */
function memberOf(tree: JsonTree | undefined, name: string): JsonTree | undefined {
  return tree instanceof Map ? tree.get(name) : undefined;
}

/** Neither a null nor a value that a later file sets again is lost. */
function countLost({ deleted, final }: Readonly<Record<'deleted' | 'final', JsonTree | undefined>>): number {
  if (deleted instanceof Map && deleted.size > 0) {
    return [...deleted].reduce(
      (sum, [name, member]) => sum + countLost({ deleted: member, final: memberOf(final, name) }),
      0,
    );
  }
  if (deleted === undefined || deleted === 'null' || final !== undefined) {
    return 0;
  }
  return Array.isArray(deleted) ? Math.max(1, deleted.length) : 1;
}
