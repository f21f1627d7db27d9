import { networkOf } from './networks.js';
import { hasVariable } from './paste-errors.js';

export const limitNames = ['requests', 'watches', 'lock-waits'] as const;

/** A per-client limit, as settings, errors and metrics name it. */
export type LimitName = (typeof limitNames)[number];

export interface ClientOverride {
  /** A token name or an IP address. */
  readonly client: string;
  readonly limit: LimitName;
  /** 0: unlimited. */
  readonly max: number;
}

/** Entries such as `batch:requests=100`, separated by commas. Undefined if one is invalid. */
export function parseClientOverrides(text: string): readonly string[] | undefined {
  const entries = text.split(',').map((entry) => entry.trim());
  return entries.every((entry) => clientOverrideOf(entry) !== null) ? entries : undefined;
}

/** Parses one entry; null if it is invalid. The client may contain `:` and `=`, and `%2C` stands for a comma. */
export function clientOverrideOf(entry: string): ClientOverride | null {
  const [, client = '', name = '', max] = /^([\x21-\x7e]+):([a-z-]+)=(\d{1,9})$/i.exec(entry) ?? [];
  const limit = limitNames.find((each) => each === name.toLowerCase());
  return limit === undefined || isMistake(client)
    ? null
    : { client: client.replace(/%2C/gi, ','), limit, max: Number(max) };
}

/** An earlier entry without its comma, a CIDR range or a variable. Each would pass for a token name, and so apply to nobody. */
function isMistake(client: string): boolean {
  const hasEntry = limitNames.some((name) => client.toLowerCase().includes(`:${name}=`));
  return hasEntry || (client.includes('/') && networkOf(client) !== null) || hasVariable(client);
}
