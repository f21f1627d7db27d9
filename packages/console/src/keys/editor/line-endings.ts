import { endingNames, endingsOf, isMultiLine, pairLines, splitLines } from '../../lib/lines.js';
import type { Ending, LinePair } from '../../lib/lines.js';

const bom = '\uFEFF';

/** The text as a field holds it: with LF, and without a BOM. {@link restored} is the inverse. */
export function normalized(text: string): string {
  return withoutBom(text).replace(/\r\n?/g, '\n');
}

export interface Versions {
  /** The field's present content. */
  readonly edited: string;
  /** The exact text before all edits. Comparing with it gives a line that was deleted and restored its own ending again. */
  readonly original: string;
  /** The exact text before the last edit. */
  readonly previous: string;
}

/** Gives an edited text the original's BOM, each line the ending that it had, and new lines the most frequent ending. */
export function restored({ edited, original, previous }: Versions): string {
  const start = original.startsWith(bom) ? bom : '';
  const [usual = '\n', ...others] = endingsOf(original);
  if (others.length === 0) {
    return start + edited.replaceAll('\n', usual);
  }
  const lines = splitLines(edited);
  const { pairs, isMinimal } = pairLines(splitLines(withoutBom(original)), lines);
  return start + joined(isMinimal ? pairs : pairLines(splitLines(withoutBom(previous)), lines).pairs, usual);
}

/** Names what a field does not show, such as `CRLF` and `BOM`. */
export function hiddenTraits(text: string): string[] {
  const endings = endingsOf(text).map((ending) => endingNames[ending]);
  return [
    ...(endings.length > 0 ? [`${endings.join(' and ')} line endings`] : []),
    ...(text.startsWith(bom) ? ['BOM'] : []),
    ...(endings.length > 0 && !isMultiLine(text.slice(-1)) ? ['no final newline'] : []),
  ];
}

function withoutBom(text: string): string {
  return text.startsWith(bom) ? text.slice(1) : text;
}

function joined(pairs: readonly LinePair[], usual: Ending): string {
  let result = '';
  let last: Ending = '';
  for (const [before, after] of pairs) {
    if (after !== undefined) {
      const own: Ending = before === undefined || before.ending === '' ? usual : before.ending;
      // CR, an empty line and LF would read as one CRLF.
      const ending: Ending = last === '\r' && after.text === '' && own === '\n' ? '\r' : own;
      last = after.ending === '' ? '' : ending;
      result += after.text + last;
    }
  }
  return result;
}
