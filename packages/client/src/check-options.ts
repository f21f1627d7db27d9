import { whyPrefixIsOpen } from '../../../src/shared/rules/open-prefix.js';
import type { CallOptions } from './requests/call.js';

type Check = readonly [fits: (value: unknown) => boolean, what: string];

const isText = (value: unknown): boolean => typeof value === 'string';
const isNumber = (value: unknown): value is number => typeof value === 'number' && !Number.isNaN(value);

/** Also of another realm, as test environments have them. */
const isSignal = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'aborted' in value && 'addEventListener' in value;

const text: Check = [isText, 'a string'];
const texts: Check = [
  (value) => isText(value) || (Array.isArray(value) && value.every(isText)),
  'a string or an array of strings',
];
const yesOrNo: Check = [(value) => typeof value === 'boolean', 'true or false'];
const revision: Check = [(value) => Number.isSafeInteger(value) && (value as number) >= 0, 'a revision (an integer)'];
const integer: Check = [Number.isSafeInteger, 'an integer within ±Number.MAX_SAFE_INTEGER'];
const count: Check = [(value) => Number.isSafeInteger(value) && (value as number) > 0, 'an integer above 0'];
const positive: Check = [(value) => isNumber(value) && value > 0, 'a number above 0, in milliseconds'];
const zeroOrMore: Check = [(value) => isNumber(value) && value >= 0, 'a number, in milliseconds'];
const callback: Check = [(value) => typeof value === 'function', 'a function'];
const anything: Check = [() => true, ''];

/** What each option takes, whichever method it is for. */
const checks = {
  after: text,
  allowOpen: yesOrNo,
  allowPlain: yesOrNo,
  attemptMs: positive,
  attempts: count,
  before: revision,
  bumpRevision: count,
  by: integer,
  cron: text,
  deadlineMs: positive,
  delimiter: [(value) => isText(value) && value !== '', "a non-empty string, such as '/'"],
  disabled: yesOrNo,
  dryRun: yesOrNo,
  endpoints: texts,
  force: yesOrNo,
  graceMs: zeroOrMore,
  id: [(value) => isText(value) && /^[^/]+$/.test(value as string), 'a non-empty string without a slash'],
  idempotencyKey: text,
  ifDigest: [revision[0], 'the `digest` of a schema, or 0'],
  ifMissing: yesOrNo,
  ifRevision: [(value) => value === '*' || revision[0](value), "a revision (an integer) or '*'"],
  initial: yesOrNo,
  jobs: yesOrNo,
  json: [
    (value) => typeof value === 'object' && value !== null && 'parse' in value && 'stringify' in value,
    'an object with `parse` and `stringify`, as `JSON` is',
  ],
  keepTtl: yesOrNo,
  keys: texts,
  keysMax: count,
  keysOnly: yesOrNo,
  lease: text,
  level: [(value) => ['stale', 'default', 'consistent'].includes(String(value)), "'stale', 'default' or 'consistent'"],
  limit: count,
  literal: yesOrNo,
  literalNamespace: yesOrNo,
  max: integer,
  min: integer,
  minRevision: revision,
  namespace: text,
  nested: yesOrNo,
  onAttempt: callback,
  onError: callback,
  onWait: callback,
  ordering: yesOrNo,
  pageSize: count,
  prefixes: texts,
  previous: yesOrNo,
  progress: yesOrNo,
  retryMs: zeroOrMore,
  revision,
  signal: [isSignal, 'an AbortSignal, such as `controller.signal`'],
  since: revision,
  timeoutMs: positive,
  timeZone: text,
  tls: [(value) => typeof value === 'object', 'an object with `ca`, `cert` and `key`'],
  token: [(value) => isText(value) || typeof value === 'function', 'a string, or a function that returns one'],
  tokenFile: text,
  tokens: yesOrNo,
  transport: [(value) => typeof value === 'object', 'a Transport'],
  ttl: [isText, "a duration with a unit, such as '30s'"],
  value: anything,
  waitMs: zeroOrMore,
  waitWhenLimited: yesOrNo,
  whenUnreachable: [(value) => value === 'fail' || value === 'empty', "'fail' or 'empty'"],
  batching: yesOrNo,
} as const satisfies Readonly<Record<string, Check>>;

/** Options by which raftctl, the Nest module, the test server and the simulator take part. No message offers them. */
const internalNames = ['failsOverEarly', 'fenceHeaders', 'limitsTokenWait', 'loop', 'onOtherCluster', 'runtime'];

export type OptionName = keyof typeof checks;

/**
 * Refuses what a program without types got wrong: an option that was misspelled would be left out, and a write without its condition
 * overwrites data.
 *
 * @throws TypeError that names the option and what it takes.
 */
export function checkOptions(method: string, options: object, names: readonly OptionName[]): void {
  if (typeof options !== 'object' || Array.isArray(options)) {
    throw new TypeError(`${method} takes its options as an object, such as { ${names[0] ?? ''}: ... }.`);
  }
  for (const name in options) {
    const value: unknown = options[name as keyof typeof options];
    if (value === undefined || internalNames.includes(name)) {
      continue;
    }
    if (!(names as readonly string[]).includes(name)) {
      throw new TypeError(`${method} has no option ${name}. Valid options: ${[...names].sort().join(', ')}.`);
    }
    const [fits, what] = checks[name as OptionName];
    if (!fits(value)) {
      throw new TypeError(`${method}: ${name} must be ${what}.`);
    }
  }
}

/** Options that every call takes. */
export const callNames = ['signal', 'timeoutMs'] as const;

/** The part of some options that every call takes. */
export function callOptionsOf({ signal, timeoutMs }: CallOptions): CallOptions {
  return { signal, timeoutMs };
}

/** @throws TypeError for anything but a text, which a path or a query would take as its name. */
export function requireText(what: string, value: unknown): void {
  if (typeof value !== 'string') {
    throw new TypeError(`${what} must be a string, not ${value === null ? 'null' : typeof value}.`);
  }
}

/** @throws TypeError if a deletion of the prefix would reach neighbouring names, unless it is marked as literal. */
export function requireDeletable(prefix: string, { literal }: { readonly literal?: boolean | undefined }): void {
  const reason = literal === true ? null : whyPrefixIsOpen(prefix);
  if (reason !== null) {
    throw new TypeError(`${reason}, or pass literal: true. Nothing was changed.`);
  }
}
