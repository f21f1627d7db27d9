import { basename } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { CommandFailure, exitCodes } from '../exit-codes.js';

export const formats = ['yaml', 'json', 'env', 'properties'] as const;

export type Format = (typeof formats)[number];

export interface DocumentFlags {
  readonly format?: Format | undefined;
  /** Which documents to merge from a file that has several, counted from 1. */
  readonly document?: readonly number[] | undefined;
}

const fileNames: Readonly<Record<Format, RegExp>> = {
  yaml: /\.ya?ml$/i,
  json: /\.json[c5]?$/i,
  env: /\.env$|^\.env\./i,
  properties: /\.properties$/i,
};

export const otherFormats =
  'Name its format with --format, or store the file as one value with `raftctl put KEY --file FILE`.';

/** By the file's name. Otherwise it is JSON if a bracket follows the first comments, and else YAML. */
export function formatOf({ name, text }: { readonly name: string; readonly text: string }): Format {
  if (/\.(?:toml|ini|xml|hcl)$/i.test(name)) {
    throw new CommandFailure(`${name} is not YAML, JSON, .env or .properties. ${otherFormats}`, exitCodes.wrongUse);
  }
  const named = formats.find((format) => fileNames[format].test(basename(name)));
  return named ?? (/^[{[]/.test(text.replace(/\s+|\/\/.*|\/\*[^]*?\*\//gy, '')) ? 'json' : 'yaml');
}

export function documentOption(): Option {
  const help = 'in a file with several documents: the one to read, or those to merge, such as 1,3';
  return new Option('--document <numbers>', help).argParser((text, earlier: readonly number[] | undefined) => {
    if (!/^[1-9]\d*(?:,[1-9]\d*)*$/.test(text)) {
      throw new InvalidArgumentError('Expected numbers from 1, such as 2 or 1,3.');
    }
    return [...(earlier ?? []), ...text.split(',').map(Number)];
  });
}
