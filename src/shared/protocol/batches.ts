import type { Item } from './answers.js';

/** Most operations of one `POST /batch`. A command names the position of each in one byte. */
export const batchOperationsMax = 256;

/** The result of one operation. An error has `code` and `detail`, and the further members of its problem. */
export interface BatchResult {
  readonly status: number;
  readonly revision?: number;
  readonly deleted?: number;
  readonly value?: number;
  readonly remainingMs?: number;
  readonly item?: Item;
  readonly code?: string;
  readonly detail?: string;
}
