import { MIB } from '../values/setting-row.js';
import { settingOf } from './settings.js';
import type { NumberName, SettingName, Settings } from './settings.js';

/** Memory of a busy node without data: code, the heaps of two threads, SQLite, garbage, and what malloc keeps. */
const runtimeBytes = 224 * MIB;

/**
 * The share of {@link usableBytes} that each limit gets by default. What the shares leave is for lasting versions (half
 * the history), for fragmentation, and for the old values that a snapshot or a backup still reads (ADR 25).
 */
const shares = {
  storeBytesMax: 0.52,
  logBytesMax: 0.12,
  historyBytesMax: 0.04,
  idempotencyReserveBytes: 0.03,
  httpRequestBytesMax: 0.03,
  httpResponseBytesMax: 0.03,
  outboxBytesMax: 0.025,
} as const satisfies Partial<Record<NumberName, number>>;

/** These count bytes that are in the log, so they take no memory of their own. */
const sharesWithinLog = { snapshotBytes: shares.logBytesMax / 2, proposalsPendingBytesMax: shares.logBytesMax / 4 };

type BudgetName = keyof typeof shares | keyof typeof sharesWithinLog;

/** Up to half of what the quota counts is on the JavaScript heap, which has a limit of its own. */
const storeBytesPerHeapByte = 2;

/** The memory that is left for everything that grows. */
export function usableBytes(memoryBytes: number): number {
  return Math.max(memoryBytes - runtimeBytes, memoryBytes / 5);
}

/** The default of a limit on a node with this much memory: its share in whole MiB, at most the default of its row. */
export function budgetOf(name: BudgetName, memoryBytes: number): number {
  const share = { ...shares, ...sharesWithinLog }[name] * usableBytes(memoryBytes);
  return Math.min(Number(settingOf(name).default), Math.max(1, Math.floor(share / MIB)) * MIB);
}

/** The log that a follower has memory for. Its leader may have a higher limit than its own. */
export function followerLogBytes({ logBytesMax, memoryBytes }: Pick<Settings, 'logBytesMax' | 'memoryBytes'>): number {
  return Math.max(logBytesMax, shares.logBytesMax * usableBytes(memoryBytes));
}

/** Derives the limits that were not given from `memoryBytes`. */
export function withMemoryBudget(settings: Settings, isGiven: (name: SettingName) => boolean): Settings {
  const names = Object.keys({ ...shares, ...sharesWithinLog }) as BudgetName[];
  const derived = names
    .filter((name) => !isGiven(name))
    .map((name) => [name, budgetOf(name, settings.memoryBytes)] as const);
  return {
    ...settings,
    ...Object.fromEntries(derived),
    ...(isGiven('historyBytesMax') && { isHistorySizeGiven: true }),
  };
}

/** The default quota. Other limits that exceed their share reduce it, down to a quarter. */
export function defaultStoreBytes(settings: Settings, heapLimitBytes: number): number {
  const usable = usableBytes(settings.memoryBytes);
  const excess = (Object.keys(shares) as (keyof typeof shares)[])
    .filter((name) => name !== 'storeBytesMax')
    .reduce((sum, name) => sum + Math.max(0, settings[name] - shares[name] * usable), 0);
  const budget = budgetOf('storeBytesMax', settings.memoryBytes);
  const bytes = Math.min(Math.max(budget - excess, budget / 4), heapLimitBytes * storeBytesPerHeapByte);
  return Math.ceil(bytes / MIB) * MIB;
}
