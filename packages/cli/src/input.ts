import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { InvalidArgumentError, Option } from 'commander';
import { messageOf } from '../../client/src/message-of.js';
import { rawJson } from '../../client/src/exact-json.js';
import { CommandFailure, exitCodes } from './exit-codes.js';

/** How the input of a command is called in its errors. */
export function nameOf(file: string): string {
  return file === '-' ? 'The input' : file;
}

export function standardInput(): AsyncIterable<Uint8Array> {
  if (process.stdin.isTTY) {
    process.stderr.write('Reading from standard input. Press Ctrl-D on an empty line to finish.\n');
  }
  return process.stdin;
}

/** Reads a file, or standard input for `-`. */
export async function readText(file: string): Promise<string> {
  return decodeText(file === '-' ? await buffer(standardInput()) : await readFile(file), nameOf(file));
}

export function decodeText(bytes: Uint8Array, name: string): string {
  const decode = textDecoder(bytes, name);
  return decode(bytes) + decode();
}

/**
 * Decodes UTF-8, or what Windows saves: UTF-8 or UTF-16 with a byte order mark.
 *
 * @returns A function to call with each chunk, and once without one at the end.
 */
export function textDecoder([first, second]: Uint8Array, name: string): (chunk?: Uint8Array) => string {
  const encoding =
    first === 0xff && second === 0xfe ? 'utf-16le' : first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (chunk) => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw new CommandFailure(
        `${name} is not valid ${encoding.toUpperCase()} text. Save it as UTF-8.`,
        exitCodes.wrongUse,
      );
    }
  };
}

/** Validates JSON and keeps its text. @throws CommandFailure */
export function checkedJson(text: string, name: string): unknown {
  try {
    JSON.parse(text);
  } catch (error) {
    throw new CommandFailure(`${name} is not JSON: ${messageOf(error)}`, exitCodes.wrongUse);
  }
  return rawJson(text.trim());
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Reads the number of a flag. */
export function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) {
    throw new InvalidArgumentError('Expected a whole number.');
  }
  return Number(text);
}

export function levelOption(): Option {
  return new Option('--level <level>', 'read consistency').choices(['stale', 'default', 'consistent']);
}
