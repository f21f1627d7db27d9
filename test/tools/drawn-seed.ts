import { randomInt } from 'node:crypto';

/** A seed for a run that searches for new failures. Print it with the command that replays the run. */
export function drawnSeed(): number {
  return randomInt(2 ** 30);
}
