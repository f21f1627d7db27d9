import { createReadStream, fstatSync, statSync } from 'node:fs';
import { InvalidArgumentError, Option } from 'commander';
import { decodeFileText, encodingFault, fileDecoder } from '../../../src/shared/io/file-text.js';
import { rawJson } from '../../client/src/exact-json.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { placeOfJsonError } from './redaction.js';

/** How the input of a command is called in its errors. */
export function nameOf(file: string): string {
  return file === '-' ? 'The input' : file;
}

export function isDirectory(file: string): boolean {
  return file !== '-' && statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Tells YAML from JSON by the extension, or else by the start of the text. */
export function isYaml(file: string, text: string): boolean {
  return /\.ya?ml$/i.test(file) || !(/\.json[c5]?$/i.test(file) || /^\s*[{[]/.test(text));
}

export function standardInput(): AsyncIterable<Uint8Array> {
  // Node presents a directory as an empty stream.
  if (fstatSync(0).isDirectory()) {
    throw new CommandFailure('Standard input is a directory. Redirect a file.', exitCodes.wrongUse);
  }
  if (process.stdin.isTTY) {
    process.stderr.write('Reading from standard input. Press Ctrl-D on an empty line to finish.\n');
  }
  return process.stdin;
}

/** Reads a file, or standard input for `-`. It stops at the limit, because the input may be endless. */
export async function readInput(
  file: string,
  { mebibytesMax, remedy }: { readonly mebibytesMax: number; readonly remedy: string },
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of file === '-' ? standardInput() : (createReadStream(file) as AsyncIterable<Buffer>)) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > mebibytesMax * 2 ** 20) {
      throw new CommandFailure(
        `${nameOf(file)} is larger than ${mebibytesMax} MiB, which no cluster accepts. ${remedy}`,
        exitCodes.refused,
      );
    }
  }
  return Buffer.concat(chunks);
}

/** For a file of settings or secrets. Unlike a value, it never has a NUL. */
export function decodeSettings(bytes: Uint8Array, name: string): string {
  const text = decodeFileText(bytes);
  if (text === null) {
    throw new CommandFailure(`${name} ${encodingFault}.`, exitCodes.wrongUse);
  }
  return text;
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
export function textDecoder(
  start: Uint8Array,
  name: string,
  remedy = 'Save it as UTF-8.',
): (chunk?: Uint8Array) => string {
  const decoder = fileDecoder(start);
  return (chunk) => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw new CommandFailure(
        `${name} is not valid ${decoder.encoding.toUpperCase()} text. ${remedy}`,
        exitCodes.wrongUse,
      );
    }
  };
}

/** Validates JSON and keeps its text. @throws CommandFailure */
export function checkedJson(text: string, name: string): unknown {
  parsedJson(text, name);
  return rawJson(text.trim());
}

/** For a look at the structure: large numbers are rounded. @throws CommandFailure */
export function parsedJson(text: string, name: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const remedy = text.includes('\0')
      ? 'It contains a NUL character. Save it as UTF-8.'
      : 'Use double quotes, and no comments or trailing commas.';
    throw new CommandFailure(`${name} is not JSON${placeOfJsonError(error, text)}. ${remedy}`, exitCodes.wrongUse);
  }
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

/** Gathers the values of a flag that can be repeated. */
export function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

export function levelOption(): Option {
  return new Option('--level <level>', 'read consistency; consistent unless given').choices([
    'stale',
    'default',
    'consistent',
  ]);
}

/** In other commands `--prefix` takes no value. `--prefix --dry-run` must not write to a folder of that name. */
export function folderName(text: string, previous?: string): string {
  if (text.startsWith('-') && !text.endsWith('/')) {
    throw new InvalidArgumentError('Expected a folder, such as app/.');
  }
  if (previous !== undefined && previous !== text) {
    throw new InvalidArgumentError('Only one folder is possible. Run the command once for each.');
  }
  return text;
}
