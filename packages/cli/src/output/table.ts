import { compactJson } from '../../../client/src/exact-json.js';
import { inLine } from './escape.js';

/** The spaces between two columns. */
const gap = 3;

/** Columns without lines, as `kubectl` prints them. */
export async function tableOf(head: readonly string[], rows: readonly (readonly unknown[])[]): Promise<string> {
  const lines = [head, ...rows.map((row) => row.map(cellOf))];
  // The last column can be long, and nothing follows it.
  const columns = head.slice(0, -1).map((_, column) => lines.map((line) => line[column] ?? ''));
  const stringWidth = await measureFor(columns);
  const widths = columns.map((cells) => cells.reduce((widest, cell) => Math.max(widest, stringWidth(cell)), 0));
  const joined = (line: readonly string[]): string =>
    line.reduce((text, cell, column) => {
      const width = widths[column];
      return text + cell + ' '.repeat(width === undefined ? gap : width - stringWidth(cell) + gap);
    }, '');
  return lines.map((line) => joined(line).trimEnd()).join('\n');
}

/** Loading `string-width` takes as long as the rest of the program, and plain ASCII does not need it. */
async function measureFor(columns: readonly (readonly string[])[]): Promise<(cell: string) => number> {
  const isAscii = columns.every((cells) => cells.every((cell) => /^[ -~]*$/.test(cell)));
  return isAscii ? (cell): number => cell.length : (await import('string-width')).default;
}

function cellOf(cell: unknown): string {
  if (typeof cell === 'number') {
    return JSON.stringify(cell);
  }
  return inLine(typeof cell === 'string' ? cell : cell === null || cell === undefined ? '-' : compactJson(cell));
}
