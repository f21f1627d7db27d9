import { RaftdbError } from '../errors.js';
import type { ErrorCode } from '../errors.js';
import { isWrite } from './call.js';
import type { Call } from './call.js';
import { rulesOf } from './kinds.js';
import { findRoute } from './routes.js';
import { isTimeout } from './verdict.js';
import type { Verdict } from './verdict.js';

/** The refusals on which programs branch. They keep their code although another attempt may have taken effect. */
const branchingCodes: readonly ErrorCode[] = [
  'CONDITION_FAILED',
  'OUT_OF_RANGE',
  'NOT_AN_INTEGER',
  'LOCK_LOST',
  'LEASE_NOT_FOUND',
  'LOCKED',
];

/** The error of a call that has given up, from the verdicts of all its attempts. */
export function outcomeOf(call: Call, verdicts: readonly Verdict[]): RaftdbError {
  const last = verdicts.at(-1);
  if (last === undefined) {
    return new RaftdbError('The call timed out before it was sent.', { code: 'UNREACHABLE', status: null });
  }
  const error = last.next === 'stop' ? last.error : mostInformative(verdicts.map((verdict) => verdict.error));
  return isConclusive(call, last) ? error : unlessUncertain(error, verdicts);
}

/** The latest error of the highest rank. @param errors - At least one. */
function mostInformative(errors: readonly RaftdbError[]): RaftdbError {
  return errors.reduce((best, error) => (rankOf(error) >= rankOf(best) ? error : best));
}

/** How much an error says about why a call has failed: 2 for a response, 1 for a fault of the network, 0 for nothing. */
function rankOf(error: RaftdbError): number {
  // A node that redirects has not failed, and a refused token was replaced if another attempt has followed.
  if (error.status === 307 || error.code === 'UNAUTHENTICATED') {
    return 0;
  }
  if (error.status !== null) {
    return 2;
  }
  // An attempt also times out if the earlier ones have left it no time.
  return isTimeout(error) ? 0 : 1;
}

/** Whether a refusal is the result of the call, whatever becomes of its other attempts. */
export function isConclusive(call: Call, { error, happened, next }: Verdict): boolean {
  return (
    next === 'stop' && (isFinal(call, error) || happened === 'yes' || !isWrite(call) || rulesOf(call).isVital === true)
  );
}

function isFinal({ idempotencyKey, method, path }: Call, error: RaftdbError): boolean {
  // A put with `keepTtl` needs its lease only while the key is missing.
  const mayNeedNoLease = error.code === 'LEASE_NOT_FOUND' && new URLSearchParams(/\?.*/.exec(path)?.[0]).has('keepTtl');
  const isListed = findRoute(method, path)?.finalCodes?.includes(error.code) === true;
  return idempotencyKey !== undefined && isListed && !mayNeedNoLease && !isFromOtherCluster(error);
}

/** Another cluster, which names itself, knows nothing of the other attempts. */
function isFromOtherCluster({ details }: RaftdbError): boolean {
  return 'clusterId' in details;
}

/** The error itself, unless it would claim that nothing was changed although an attempt may have taken effect. */
export function unlessUncertain(
  error: RaftdbError,
  verdicts: readonly Pick<Verdict, 'happened'>[],
  keepsCode = branchingCodes.includes(error.code) && !isFromOtherCluster(error),
): RaftdbError {
  if (error.mayHaveHappened || verdicts.every(({ happened }) => happened === 'no')) {
    return error;
  }
  const { message, code, status, requestId, details } = error;
  const facts = keepsCode ? { code, requestId, details } : ({ code: 'OUTCOME_UNKNOWN' } as const);
  // A node's "Nothing was changed" is true only of the attempt that it has refused.
  const text =
    keepsCode && status === null
      ? `${message} An attempt got no definite response, so the write may have happened.`
      : `The write may have happened: an earlier attempt got no definite response. The last attempt failed: ${message}`;
  return new RaftdbError(text, { ...facts, status, mayHaveHappened: true, cause: error });
}

/** What a call rejects with after its signal has aborted: the reason, unless that would claim that nothing was changed. */
export function abortOutcomeOf(reason: unknown, verdicts: readonly Pick<Verdict, 'happened'>[]): unknown {
  return reason instanceof RaftdbError ? unlessUncertain(reason, verdicts, true) : reason;
}
