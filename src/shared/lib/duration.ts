const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 24 * 3_600_000 };

/** Milliseconds of a text such as `500ms`, `30s` or `7d`. Null if it is none, or has no unit. */
export function durationMs(text: string): number | null {
  const [, digits, unit = ''] = /^(\d{1,9})(ms|s|m|h|d)$/.exec(text) ?? [];
  const factor = unitMs[unit];
  return digits === undefined || factor === undefined ? null : Number(digits) * factor;
}

/** Longest time that a request may ask to wait, in milliseconds. */
export const TIMEOUT_MS_MAX = 600_000;

/** A time to wait: `500ms`, `2s`, `1m` or a bare number of milliseconds. Null if it is none, or out of range. */
export function parseWaitMs(text: string): number | null {
  const value = /^\d+$/.test(text) ? Number(text) : durationMs(text);
  return value === null || value < 1 || value > TIMEOUT_MS_MAX ? null : value;
}
