import { isDialable, parseBind } from '../../../shared/lib/address.js';
import { isNodeId } from '../../../shared/rules/node-id.js';
import { acceptedLists, parseList } from './list-value.js';
import { parsePath } from './path-value.js';
import type { IntegerRow, SettingRow } from './setting-row.js';
import { acceptedTexts, parseText } from './text-value.js';

export type SettingValue = string | number | boolean | null | readonly string[];

/** Reads what was given for a setting. Undefined if the setting does not accept it. */
export function parseSettingValue(row: SettingRow, text: string): SettingValue | undefined {
  const textIf = (isAccepted: boolean): string | undefined => (isAccepted ? text : undefined);
  switch (row.kind) {
    case 'id':
      return textIf(isNodeId(text));
    case 'address':
      return textIf(isDialable(text));
    case 'bind':
      return textIf(parseBind(text) !== null);
    case 'list':
      return parseList(row.form, text);
    case 'directory':
      return parsePath(text);
    case 'text':
      return parseText(row.form, text);
    case 'choice':
      return textIf(row.choices.includes(text));
    case 'integer':
      return parseInteger(text, row);
    case 'flag':
      return text === 'true' ? true : text === 'false' ? false : undefined;
  }
}

/** What a setting accepts, to follow "takes". */
export function acceptedValues(row: SettingRow): string {
  switch (row.kind) {
    case 'id':
      return '1 to 64 letters, digits, ".", "_" or "-"';
    case 'address':
      return 'host:port that others can dial, an IPv6 address in brackets';
    case 'bind':
      return 'host or host:port to listen on, an IPv6 address in brackets';
    case 'list':
      return acceptedLists[row.form];
    case 'directory':
      return 'the path of a folder';
    case 'text':
      return acceptedTexts[row.form];
    case 'choice':
      return `${row.choices.slice(0, -1).join(', ')} or ${row.choices.at(-1) ?? ''}`;
    case 'integer':
      return `an integer from ${amount(row.min, row.unit)} to ${amount(row.max, row.unit)} ${row.unit}`;
    case 'flag':
      return 'true or false, or nothing for true';
  }
}

/** The default as people read it. */
export function describeDefault(row: SettingRow & { readonly name: string }): string {
  switch (row.kind) {
    case 'id':
      return 'the host name';
    case 'bind':
      return 'what the advertised address resolves to';
    case 'list':
      return row.default.length === 0 ? 'none' : row.default.join(',');
    case 'directory':
      return 'none, required if data are kept in files';
    case 'text':
      return row.name === 'postgresSchema' ? '"raftdb_" and the id of the node' : 'none';
    case 'integer':
      return describeNumber(row);
    case 'flag':
      return describeFlag(row.default);
    case 'address':
    case 'choice':
      return row.default;
  }
}

function describeFlag(isOn: boolean): string {
  return isOn ? 'on' : 'off';
}

function describeNumber(row: IntegerRow): string {
  const fixed = `${amount(row.default, row.unit)} ${row.unit}`;
  switch (row.withMemory) {
    case undefined:
      return `${fixed}${describeScaling(row)}`;
    case 'detected':
      return 'the limit of the container, else the memory of the machine';
    case 'follows':
      return 'what --memory-bytes can hold';
    case 'shrinks':
      return `${fixed}, less if --memory-bytes is low`;
  }
}

function describeScaling({ withElectionTimeout }: IntegerRow): string {
  switch (withElectionTimeout) {
    case undefined:
      return '';
    case 'scales':
      return ', in proportion to the election timeout';
    case 'grows':
      return ', longer in proportion to a longer election timeout';
  }
}

/** Takes plain digits only, because "1s", "1e9" and "0x10" are probably mistakes. */
function parseInteger(text: string, { min, max }: IntegerRow): number | undefined {
  const value = /^(?:0|[1-9]\d{0,15})$/.test(text) ? Number(text) : NaN;
  return value >= min && value <= max ? value : undefined;
}

/** Plain digits, because they can be pasted, and whole binary multiples beside them. */
function amount(value: number, unit: string): string {
  const powers = ['KiB', 'MiB', 'GiB', 'TiB'].map((name, place) => ({ name, multiple: value / 1024 ** (place + 1) }));
  const largest = powers.findLast(({ multiple }) => multiple >= 1 && Number.isInteger(multiple));
  return unit !== 'bytes' || largest === undefined ? String(value) : `${value} (${largest.multiple} ${largest.name})`;
}
