import prettyBytes from 'pretty-bytes';

const exact = new Intl.NumberFormat('en');
const rounded = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const dateTime = new Intl.DateTimeFormat('en', { dateStyle: 'medium', timeStyle: 'long', hourCycle: 'h23' });

/** Stands for a figure that is not known. */
export const unknown = '–';

export function formatCount(count: number | null | undefined): string {
  return typeof count === 'number' ? exact.format(count) : unknown;
}

export function plural(count: number, noun: string, nouns = `${noun}s`): string {
  return `${exact.format(count)} ${count === 1 ? noun : nouns}`;
}

export function formatRate(perSecond: number): string {
  return compact.format(perSecond);
}

export function formatBytes(bytes: number): string {
  return prettyBytes(bytes, { binary: true, maximumFractionDigits: 1, locale: 'en' });
}

export function formatLatency(ms: number): string {
  return ms < 1000 ? `${rounded.format(ms)} ms` : `${rounded.format(ms / 1000)} s`;
}

/** The two largest units, such as `3 h 20 min`. */
export function formatDuration(ms: number | null): string {
  if (ms === null) {
    return unknown;
  }
  if (ms < 1000) {
    return `${Math.max(0, Math.floor(ms))} ms`;
  }
  const parts = [
    [Math.floor(ms / 86_400_000), 'd'],
    [Math.floor(ms / 3_600_000) % 24, 'h'],
    [Math.floor(ms / 60_000) % 60, 'min'],
    [Math.floor(ms / 1000) % 60, 's'],
  ] as const;
  const first = parts.findIndex(([amount]) => amount > 0);
  return parts
    .slice(first, first + 2)
    .filter(([amount]) => amount > 0)
    .flat()
    .join(' ');
}

/** In the browser's time zone, which it names. */
export function formatTime(time: string | number): string {
  return dateTime.format(new Date(time));
}

/** Turns the log-style text of an alarm into a sentence. */
export function sentence(text: string): string {
  return text
    .replace(/^(?:its|missing|the|no|this)(?=[ :])/, (word) => word.charAt(0).toUpperCase() + word.slice(1))
    .replace(/\.?$/, '.');
}
