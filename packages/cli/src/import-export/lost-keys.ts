import { CommandFailure, exitCodes } from '../exit-codes.js';
import { counted } from '../output/output.js';
import { omissions } from './entry.js';
import type { Entry, Skipped } from './entry.js';

/** Whether the import leaves out data that its source has. */
export function isLost(entry: Entry | Skipped): boolean {
  return 'why' in entry && !Object.values<string>(omissions).includes(entry.why);
}

/** Call it after the report, which names the keys. A script that retires the source must not take such an import for complete. */
export function failIfLost(
  count: number,
  { partial, dryRun }: { readonly partial?: boolean; readonly dryRun?: boolean },
): void {
  if (count > 0 && partial !== true) {
    throw new CommandFailure(
      `The import is incomplete, because ${counted(count, 'key')} cannot be stored. To accept that, add --partial.`,
      dryRun === true ? exitCodes.refused : exitCodes.unclear,
    );
  }
}
