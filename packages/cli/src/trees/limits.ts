import { CommandFailure, exitCodes } from '../exit-codes.js';

/** A source is held in memory to be compared with the store. Parsed YAML takes far more memory than its text. */
export const treeLimits = { keysMax: 100_000, mebibytesMax: 64, yamlMebibytesMax: 2 } as const;

/** @param limit - With its unit, such as `64 MiB`. */
export function beyondLimit(name: string, limit: string): CommandFailure {
  return new CommandFailure(`${name} exceeds the limit of ${limit}. Split it into smaller parts.`, exitCodes.refused);
}
