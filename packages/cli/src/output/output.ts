import { styleText } from 'node:util';
import { inLine, printable } from './escape.js';
import { jsonLine } from './values.js';

/** A table on a terminal shows this much of a value. */
const shownCharactersMax = 80;

export type Style = 'green' | 'red' | 'yellow';

/** Prints results: for people, or in JSON for programs. */
export class Output {
  constructor(readonly isJson: boolean) {}

  /** A result that people and programs see in their own form. */
  async result(value: unknown, forPeople: () => string | Promise<string>): Promise<void> {
    const text = this.isJson ? jsonLine(value) : await forPeople();
    if (text !== '') {
      await write(`${text}\n`);
    }
  }

  /** Beside the result: it does not get into a pipe. */
  note(text: string): void {
    process.stderr.write(`${printable(text)}\n`);
  }

  /** Waits for a slow reader of the notes, which would otherwise pile up in memory. */
  async notesDrained(): Promise<void> {
    if (process.stderr.writableNeedDrain) {
      await new Promise((resolve) => process.stderr.write('', resolve));
    }
  }

  /** A line above a result for people, in color on a terminal unless NO_COLOR is set. */
  async headline(style: Style, text: string): Promise<void> {
    if (!this.isJson) {
      const isPlain = !process.stdout.isTTY || (process.env.NO_COLOR ?? '') !== '';
      await write(Buffer.from(`${isPlain ? inLine(text) : styleText(style, inLine(text))}\n`));
    }
  }
}

/** On a terminal, control characters in strings are escaped. Waits for a slow reader. A reader that has left, such as `head`, ends the program. */
export async function write(text: string | Uint8Array): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    process.stdout.write(process.stdout.isTTY && typeof text === 'string' ? printable(text) : text, (error) => {
      if (error === null || error === undefined) {
        resolve();
      } else {
        reject(error);
      }
    });
  });
}

export { counted } from '../../../../src/shared/lib/counted.js';

export function seconds(ms: number): string {
  return `${Math.round(ms / 1000)}s`;
}

/** A value in a table: whole in a pipe, and cut short on a terminal. */
export function shortened(text: string): string {
  if (!process.stdout.isTTY) {
    return text;
  }
  // A character takes up to two code units.
  const characters = Array.from(text.slice(0, 2 * shownCharactersMax + 1));
  return characters.length > shownCharactersMax ? `${characters.slice(0, shownCharactersMax - 1).join('')}…` : text;
}
