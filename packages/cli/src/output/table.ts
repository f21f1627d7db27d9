import { compactJson } from '../../../client/src/exact-json.js';
import { inLine } from './escape.js';

/** Columns without lines, as `kubectl` prints them. */
export async function tableOf(head: readonly string[], rows: readonly (readonly unknown[])[]): Promise<string> {
  // It takes as long to load as the rest of the program.
  const { default: stringWidth } = await import('string-width');
  const lines = [head, ...rows.map((row) => row.map(cellOf))];
  // The last column can be long, and nothing follows it.
  const widths = head.slice(0, -1).map((_, column) => {
    return lines.reduce((widest, line) => Math.max(widest, stringWidth(line[column] ?? '')), 0);
  });
  const padded = (cell: string, column: number): string => {
    const width = widths[column];
    return width === undefined ? cell : cell + ' '.repeat(width - stringWidth(cell));
  };
  return lines.map((line) => line.map(padded).join('   ').trimEnd()).join('\n');
}

function cellOf(cell: unknown): string {
  return inLine(typeof cell === 'string' ? cell : cell === null || cell === undefined ? '-' : compactJson(cell));
}
