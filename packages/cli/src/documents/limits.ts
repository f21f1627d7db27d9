import { treeKeysMax } from '../../../../src/shared/protocol/rollback.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';

/** A source is held in memory to be compared with the store. */
export const treeLimits = { keysMax: treeKeysMax, mebibytesMax: 64 } as const;

/** Parsed text takes far more memory than the file. JSON is only scanned, and may be an indented export in base64. */
export const fileMebibytesMax = { yaml: 2, env: 2, properties: 2, json: 256 } as const;

/** @param limit - With its unit, such as `64 MiB`. */
export function beyondLimit(name: string, limit: string): CommandFailure {
  return new CommandFailure(`${name} exceeds the limit of ${limit}. Split it into smaller parts.`, exitCodes.refused);
}
