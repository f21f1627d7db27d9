import { write } from './output.js';
import type { Output } from './output.js';
import { tableOf } from './table.js';
import { jsonLine } from './values.js';

export type Row = readonly (string | number | null | undefined)[];

export interface Columns<Item> {
  readonly head: readonly string[];
  readonly rowOf: (item: Item) => Row;
  /** Further rows of an item, which follow its own. */
  readonly rowsBelow?: (item: Item) => readonly Row[];
}

const bufferedCharactersMax = 65_536;
/** A longer table is printed in blocks, each with its own column widths. */
const blockCharactersMax = 2 ** 20;

/** Prints a table or a JSON array of any length in bounded memory. */
export async function printList<Item>(
  output: Output,
  items: AsyncIterable<Item>,
  columns: Columns<Item>,
): Promise<void> {
  await writeAll(output.isJson ? jsonArray(items) : tableBlocks(items, columns));
  await write('\n');
}

/** Joins small pieces into fewer writes. */
export async function writeAll(pieces: AsyncIterable<string>): Promise<void> {
  let buffered = '';
  for await (const piece of pieces) {
    buffered += piece;
    if (buffered.length >= bufferedCharactersMax) {
      await write(buffered);
      buffered = '';
    }
  }
  await write(buffered);
}

export async function* jsonArray(items: AsyncIterable<unknown>): AsyncGenerator<string, void> {
  let separator = '';
  yield '[';
  for await (const item of items) {
    yield separator + jsonLine(item);
    separator = ',';
  }
  yield ']';
}

async function* tableBlocks<Item>(
  items: AsyncIterable<Item>,
  { head, rowOf, rowsBelow }: Columns<Item>,
): AsyncGenerator<string, void> {
  const rows: (readonly unknown[])[] = [];
  let characters = 0;
  let isFirst = true;
  const block = async (): Promise<string> => {
    const table = await tableOf(head, rows.splice(0));
    return isFirst ? table : table.slice(table.indexOf('\n'));
  };
  for await (const item of items) {
    if (characters >= blockCharactersMax) {
      yield await block();
      characters = 0;
      isFirst = false;
    }
    const added = [rowOf(item), ...(rowsBelow?.(item) ?? [])];
    rows.push(...added);
    characters += lengthOf(added);
  }
  yield await block();
}

/** The characters of the cells, with one between each two. */
function lengthOf(rows: readonly Row[]): number {
  let length = -1;
  for (const row of rows) {
    for (const cell of row) {
      length += String(cell ?? '').length + 1;
    }
  }
  return length;
}
