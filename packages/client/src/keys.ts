import { requireText } from './check-options.js';
import { RaftdbError } from './errors.js';

/** Whether a key reaches the node in a path even behind a proxy that decodes and normalizes it, as nginx does to strip a prefix. */
export function survivesInPath(key: string): boolean {
  requireText('A key', key);
  return key === '' || !/(?:^|\/)\.{0,2}(?:\/|$)/.test(key);
}

/** Keys of which nothing has to be encoded. */
const plainKey = /^[A-Za-z0-9_-]+(?:\/[A-Za-z0-9_-]+)*$/;

/**
 * The path of a key under a route. Slashes stay readable where nobody on the way changes them: parts that are empty or dots are removed by browsers and
 * proxies.
 */
export function pathOf(key: string, route: 'key' | 'increment' | 'erase' | 'lock' = 'key'): string {
  requireText('A key', key);
  if (plainKey.test(key)) {
    return `/${route}/${key}`;
  }
  const parts = key.split('/').map(encode);
  return `/${route}/${parts.join(survivesInPath(key) ? '/' : '%2F')}`;
}

/** @throws RaftdbError if the text is not well-formed. */
export function encode(text: string): string {
  try {
    return encodeURIComponent(text);
  } catch {
    throw new RaftdbError('A key must be well-formed Unicode, without lone surrogates.', {
      code: 'INVALID_KEY',
      status: null,
    });
  }
}

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** A query without what is undefined, with its question mark; empty if nothing is left. */
export function queryOf(parameters: Query): string {
  let query = '';
  for (const name in parameters) {
    const value = parameters[name];
    if (value !== undefined) {
      query += `${query === '' ? '?' : '&'}${name}=${encode(String(value))}`;
    }
  }
  return query;
}
