import { closestMatch } from 'leven';
import { parseAddress } from '../../../shared/lib/address.js';
import { DAY_MS, GIB, HOUR_MS, KIB, MIB, MINUTE_MS } from './setting-row.js';
import type { IntegerRow, ListForm, SettingRow } from './setting-row.js';
import { cleanOrigins } from './origins.js';
import { parseSettingValue } from './setting-value.js';
import { pasteErrorIn } from './paste-errors.js';

/** What people write for true and false in YAML, in systemd units and in PowerShell. */
const truths = {
  true: 'true yes on 1 y t $true enable enabled',
  false: 'false no off 0 n f $false disable disabled',
};

/** What other programs call our choices. */
const otherChoices = {
  error: 'err fatal critical',
  warn: 'warning',
  info: 'information notice log',
  debug: 'trace verbose',
  pretty: 'text console',
  postgres: 'postgresql pg',
  sqlite: 'sqlite3',
};

/** Factors by the unit that follows a number. Of bytes, `KiB` and `Ki` are read as `K`. */
const durations = { ms: 1, s: 1000, sec: 1000, m: MINUTE_MS, min: MINUTE_MS, h: HOUR_MS, d: DAY_MS };
const sizes = { b: 1, k: KIB, m: MIB, g: GIB, kb: 1e3, mb: 1e6, gb: 1e9 };
const counts = { k: 1e3, m: 1e6 };

/** The accepted text that a refused one probably stands for. Null if that is not clear. */
export function acceptedForm(row: SettingRow, text: string): string | null {
  const plain = (pasteErrorIn(text)?.clean ?? text).normalize('NFKC').replace(/[\u2010-\u2015\u2212]/g, '-');
  const forms = [plain, ...otherForms(row, plain)];
  return forms.find((form) => form !== text && form !== '' && parseSettingValue(row, form) !== undefined) ?? null;
}

function otherForms(row: SettingRow, text: string): readonly string[] {
  const word = text.toLowerCase();
  switch (row.kind) {
    case 'integer':
      return [inPlainDigits(text, row)];
    case 'flag':
      return [keyOf(truths, word)];
    case 'choice':
      return [word, keyOf(otherChoices, word), closestMatch(word, row.choices, { maxDistance: 2 }) ?? ''];
    case 'address':
      return withPort(withoutScheme(text), row.default);
    case 'list':
      return [row.form === 'origins' ? cleanOrigins(text) : joined(row.form, text)];
    case 'bind':
      return [withoutScheme(text), withoutScheme(text).replace(/^\*?(?=:|$)/, '0.0.0.0'), `0.0.0.0:${text}`];
    case 'id':
      return [text.replace(/[^A-Za-z0-9._-]+/g, '-')];
    case 'directory':
    case 'text':
      return [];
  }
}

/** The key whose words include this one. Empty if there is none. */
function keyOf(words: Readonly<Record<string, string>>, word: string): string {
  return Object.keys(words).find((key) => words[key]?.split(' ').includes(word)) ?? '';
}

/** Entries are separated by commas. People also use spaces, semicolons and line ends, and URLs in place of hosts. */
function joined(form: ListForm, text: string): string {
  const entries = text.split(/[\s,;]+/).filter((entry) => entry !== '');
  return (form === 'addresses' || form === 'names' ? entries.map(withoutScheme) : entries).join(',');
}

/** `1_000`, `1,000`, `1e3`, `10s` and `64MiB` as digits. Empty for `1.000`, which is a thousand to some and one to others. */
function inPlainDigits(text: string, { unit }: IntegerRow): string {
  const [, digits = '', suffix = ''] = /^([\d._',]+(?:e\d+)?)\s*([a-z]*)$/i.exec(text.replace(/^\+/, '')) ?? [];
  if (digits === '' || /^\d{1,3}(?:\.\d{3})+$/.test(text)) {
    return '';
  }
  const factors: Readonly<Record<string, number>> = unit === 'ms' ? durations : unit === 'bytes' ? sizes : counts;
  const name = suffix.toLowerCase().replace(unit === 'bytes' ? /(?<=^[kmg])ib?$/ : '', '');
  const factor = name === '' ? 1 : factors[name];
  const amount = Number(digits.replace(/[_',](?=\d{3})/g, '')) * (factor ?? NaN);
  return Number.isSafeInteger(amount) ? String(amount) : '';
}

/** `http://host:8091/` without what is around the address. */
function withoutScheme(text: string): string {
  return text.replace(/^[a-z]+:\/\//i, '').replace(/\/.*$/, '');
}

/** The last group of an IPv6 address without brackets can be the port. That is tried first. */
function withPort(text: string, usual: string): readonly string[] {
  const port = parseAddress(usual)?.port ?? 0;
  const lastColon = text.lastIndexOf(':');
  return [text, `[${text.slice(0, lastColon)}]${text.slice(lastColon)}`, `${text}:${port}`, `[${text}]:${port}`];
}
