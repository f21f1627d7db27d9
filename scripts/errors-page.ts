import { format, resolveConfig } from 'prettier';
import type { ProblemCode } from '../src/shared/protocol/problems.js';
import { problemKinds } from '../src/shared/protocol/problem-kinds.js';

const sizeLimit = 'See the [size limits](../operations/security.md#limits).';
const foreignPage = 'See the rules for [browsers](../operations/security.md#browsers).';

/** What a code's title leaves unsaid. */
const notes: Readonly<Partial<Record<ProblemCode, string>>> = {
  UNAUTHENTICATED: 'The [token](../operations/tokens.md) is missing, wrong, expired or revoked.',
  CROSS_SITE: foreignPage,
  FORBIDDEN: 'The token lacks the named permission, or a caller without a token has a public address.',
  REQUEST_TIMEOUT: 'The request arrived too slowly.',
  RESTORE_IN_PROGRESS: '[Erase](api.md#erasing) the key after it has ended.',
  EXPIRY_REJECTED: 'The [expiry](retries.md#late-requests) has passed or cannot be used.',
  OUT_OF_RANGE: 'An [increment](api.md#increments) would break a bound.',
  NOT_AN_INTEGER: 'The key cannot be [incremented](api.md#increments).',
  REVISION_GONE: 'The revision precedes the [history](api.md#earlier-revisions), or a requested key was erased since.',
  LOCK_LOST: 'The [fence](locks.md#use-the-fence) is outdated.',
  VALUE_TOO_LARGE: sizeLimit,
  RESULT_TOO_LARGE: sizeLimit,
  BODY_TOO_LARGE: sizeLimit,
  UNSUPPORTED_MEDIA_TYPE: 'Send the body without compression.',
  MISDIRECTED: foreignPage,
  SCHEMA_VIOLATION: 'See [schemas](schemas.md).',
  TOO_MANY_REQUESTS: 'A [per-client limit](../operations/client-limits.md) is reached, or too many tokens were wrong.',
  HEADERS_TOO_LARGE: sizeLimit,
  INTERNAL: "This is a bug. See the node's log.",
  UPGRADE_PENDING: 'The [feature level](../operations/upgrades.md#feature-levels) is too low.',
  OUTCOME_UNKNOWN: 'The write may have been applied, or may be later.',
  TIMEOUT: 'A read or a cluster operation has timed out.',
  STORAGE_FULL: 'The [quota, the disk or a prefix](../guides/incidents.md#a-full-store) is full. Nothing has changed.',
};

/** The text of docs/reference/errors.md, made from the error codes of the API. */
export async function errorsPage(): Promise<string> {
  const text = [
    '# Error codes',
    '',
    '<!-- Made by `npm run docs:make`; change it in src/shared/protocol/problem-kinds.ts and scripts/errors-page.ts. -->',
    '',
    'An error is `application/problem+json`, with a `code` for programs and a `detail` for people. After a 503 with one of',
    'these codes, nothing has changed, and you can [retry](retries.md) at another node.',
    '',
    '| status | code | meaning |',
    '| --- | --- | --- |',
    ...Object.entries(problemKinds).map(
      ([code, { status, title }]) => `| ${status} | \`${code}\` | ${title}. ${notes[code as ProblemCode] ?? ''} |`,
    ),
    '',
  ].join('\n');
  return format(text, { ...(await resolveConfig(import.meta.url)), parser: 'markdown' });
}
