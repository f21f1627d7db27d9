import type { Item } from '../workload/reads.js';

export const accountPrefix = 'account/';

export const accountKeys: readonly string[] = Array.from(
  { length: 12 },
  (_, number) => `${accountPrefix}${String(number).padStart(2, '0')}`,
);

/** What each account begins with. */
export const openingUnits = 100;

const totalUnits = openingUnits * accountKeys.length;

/** @param name - Of the transaction that writes it: no two writes have the same value. */
export function balance(units: number, name: string): string {
  return `${units} by ${name}`;
}

export function unitsOf({ value }: Item): number {
  return Number(value.split(' ')[0]);
}

/** What is wrong with the accounts of one moment; null: nothing. */
export function faultIn(accounts: readonly Item[]): string | null {
  const units = accounts.map(unitsOf);
  const sum = units.reduce((all, each) => all + each, 0);
  if (sum !== totalUnits) {
    return `the accounts have ${sum} units instead of ${totalUnits}`;
  }
  return units.every((each) => each >= 0) ? null : 'an account is below 0';
}
