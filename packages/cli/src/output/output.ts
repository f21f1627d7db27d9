import { styleText } from 'node:util';
import { exactJson } from '../exact-json.js';

type Style = 'bold' | 'green' | 'red' | 'yellow' | 'dim';

/** Prints results: for people, or in JSON for programs. */
export class Output {
  constructor(readonly isJson: boolean) {}

  /** A result that people and programs see in their own form. */
  async result(value: unknown, forPeople: () => string | Promise<string>): Promise<void> {
    const text = this.isJson ? exactJson.stringify(value) : await forPeople();
    if (text !== '') {
      await write(`${text}\n`);
    }
  }

  /** Beside the result: it does not get into a pipe. */
  note(text: string): void {
    process.stderr.write(`${text}\n`);
  }

  /** Colour where there is a terminal, and NO_COLOR does not say otherwise. */
  style(style: Style, text: string): string {
    const isOff = !process.stdout.isTTY || (process.env.NO_COLOR ?? '') !== '';
    return isOff ? text : styleText(style, text);
  }
}

/** Waits for a slow reader. A reader that has left, such as `head`, ends the program. */
export async function write(text: string | Uint8Array): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    process.stdout.write(text, (error) => {
      if (error === null || error === undefined) {
        resolve();
      } else {
        reject(error);
      }
    });
  });
}

/** A stored value as people read it: a text as it is, anything else in JSON. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : exactJson.stringify(value);
}

/** `1 key`, `2 keys`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
