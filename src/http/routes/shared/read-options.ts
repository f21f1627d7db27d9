import type { ReadLevel } from '../../../consensus/raft.service.js';
import type { Freshness } from '../../../services/gateway/read-barrier.js';
import { validateKey, validatePrefix } from '../../../shared/rules/keys.js';
import type { KeyCheck } from '../../../shared/rules/keys.js';
import { Problem } from '../../index.js';
import type { QueryParameters } from '../../index.js';

export const LIST_LIMIT_DEFAULT = 1000;
export const LIST_LIMIT_MAX = 10_000;

/** How one key is shown. */
export type KeyForm = 'plain' | 'meta' | 'raw';

export interface ListOptions {
  readonly prefix: string;
  /** Empty: keys are not grouped into folders. */
  readonly delimiter: string;
  readonly after: string | null;
  readonly limit: number;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly markExpiring: boolean;
  readonly markErased: boolean;
  readonly deleted: boolean;
}

/** @throws Problem INVALID_PARAMETER. */
export function keyForm(query: QueryParameters): KeyForm {
  const meta = query.flag('meta');
  const raw = query.flag('raw');
  if (meta && raw) {
    throw new Problem('INVALID_PARAMETER', 'Specify either meta or raw, not both.');
  }
  return meta ? 'meta' : raw ? 'raw' : 'plain';
}

/** @throws Problem INVALID_PARAMETER, INVALID_KEY. */
export function listOptions(query: QueryParameters): ListOptions {
  const after = query.text('after');
  const countOnly = query.flag('countOnly');
  if (countOnly && ['limit', 'after', 'delimiter', 'keysOnly'].some((name) => query.has(name))) {
    throw new Problem('INVALID_PARAMETER', 'countOnly cannot be combined with limit, after, delimiter or keysOnly.');
  }
  const deleted = query.flag('deleted');
  if (deleted && ['revision', 'delimiter', 'countOnly'].some((name) => query.has(name))) {
    throw new Problem('INVALID_PARAMETER', 'deleted cannot be combined with revision, delimiter or countOnly.');
  }
  const markErased = query.flag('markErased');
  if (markErased && ['delimiter', 'countOnly', 'deleted'].some((name) => query.has(name))) {
    throw new Problem('INVALID_PARAMETER', 'markErased cannot be combined with delimiter, countOnly or deleted.');
  }
  return {
    prefix: checkedPrefix(query.text('prefix') ?? ''),
    delimiter: checkedPrefix(query.text('delimiter') ?? ''),
    after: after === null ? null : checkedPrefix(after),
    limit: query.integer('limit', { min: 1, max: LIST_LIMIT_MAX }) ?? LIST_LIMIT_DEFAULT,
    keysOnly: query.flag('keysOnly'),
    countOnly,
    markExpiring: query.flag('markExpiring'),
    markErased,
    deleted,
  };
}

/** Which changes of a key to list. */
export interface HistoryOptions {
  /** Only changes before this revision; null: all. */
  readonly before: number | null;
  readonly limit: number;
}

/** Null if the request asks for a value. @throws Problem INVALID_PARAMETER. */
export function historyOptions(query: QueryParameters): HistoryOptions | null {
  const isWanted = query.flag('history');
  const others = isWanted ? ['meta', 'raw', 'revision'] : ['before', 'limit'];
  const wrong = others.find((name) => query.has(name));
  if (wrong !== undefined) {
    const detail = isWanted ? `history cannot be combined with ${wrong}.` : `${wrong} requires history=true.`;
    throw new Problem('INVALID_PARAMETER', detail);
  }
  const limit = query.integer('limit', { min: 1, max: LIST_LIMIT_MAX }) ?? LIST_LIMIT_DEFAULT;
  return isWanted ? { before: query.revision('before'), limit } : null;
}

/** Browsers and proxies remove `.` and `..` from a path, so a key can be a parameter instead. */
export function keyInPathOrQuery(path: string, query: QueryParameters): string {
  const parameter = query.text('key');
  if (parameter !== null && path !== '') {
    throw new Problem('INVALID_PARAMETER', 'Specify the key either in the path or as a parameter, not both.');
  }
  return checkedKey(parameter ?? path);
}

/** @throws Problem INVALID_KEY. */
export function checkedKey(key: string): string {
  return checked(key, validateKey(key));
}

/** @throws Problem INVALID_KEY. */
export function checkedPrefix(prefix: string): string {
  return checked(prefix, validatePrefix(prefix));
}

function checked(text: string, check: KeyCheck): string {
  if (check.kind === 'invalid') {
    throw new Problem('INVALID_KEY', check.reason);
  }
  return text;
}

/** What `level`, `min-revision` and `revision` ask for. @throws Problem INVALID_LEVEL, INVALID_PARAMETER. */
export function freshnessOf(query: QueryParameters): Freshness {
  return {
    consistency: levelOf(query),
    minRevision: Math.max(query.revision('min-revision') ?? 0, query.revision('revision') ?? 0),
  };
}

function levelOf(query: QueryParameters): ReadLevel {
  const level = (query.text('level') ?? 'consistent').trim().toLowerCase();
  switch (level) {
    case 'stale':
    case 'default':
    case 'consistent':
      return level;
    default:
      throw new Problem('INVALID_LEVEL', 'Use level=stale, level=default or level=consistent.');
  }
}
