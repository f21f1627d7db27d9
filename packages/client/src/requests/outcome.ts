import { RaftdbError } from '../errors.js';
import type { ErrorCode } from '../errors.js';
import { isWrite } from './call.js';
import type { Call } from './call.js';
import { rulesOf } from './kinds.js';
import { isTimeout } from './verdict.js';
import type { Verdict } from './verdict.js';

/** Refusals that hold for every attempt with the same idempotency key: had one taken effect, the node would have returned its result. */
const decisiveCodes: readonly ErrorCode[] = ['CONDITION_FAILED', 'LOCKED', 'LOCK_LOST', 'LEASE_NOT_FOUND'];

/** The error of a call that has given up, from the verdicts of all its attempts. */
export function outcomeOf(call: Call, verdicts: readonly Verdict[]): RaftdbError {
  // A node that redirects has not failed, and a refused token was replaced if another attempt has followed.
  const errors = verdicts
    .map(({ error }) => error)
    .filter(({ status, code }) => status !== 307 && code !== 'UNAUTHENTICATED');
  const last = verdicts.at(-1);
  if (last === undefined) {
    return new RaftdbError('The call timed out before it was sent.', { code: 'UNREACHABLE', status: null });
  }
  // The last attempt may have had no time left. What a node has said tells more, and so does what the network said.
  const telling = errors.findLast(({ status }) => status !== null) ?? errors.findLast((error) => !isTimeout(error));
  const error = last.next === 'stop' ? last.error : (telling ?? last.error);
  if (error.code === 'LOCKED' && rulesOf(call).isCanceledOnFailure !== true && mayHaveHappened(verdicts)) {
    return asUncertain(error, 'An earlier attempt got no response, and may still acquire it.');
  }
  return isConclusive(call, last) ? error : unlessUncertain(error, verdicts);
}

/** Whether a refusal is the result of the call, whatever becomes of its other attempts. */
export function isConclusive(call: Call, { error, happened, next }: Verdict): boolean {
  // Another cluster, which names itself, knows nothing of the other attempts.
  const isRemembered =
    call.idempotencyKey !== undefined && decisiveCodes.includes(error.code) && !('clusterId' in error.details);
  return next === 'stop' && (isRemembered || happened === 'yes' || !isWrite(call) || call.kind === 'renewal');
}

/** The error itself, unless it would claim that nothing was changed although an attempt may have taken effect. */
export function unlessUncertain(error: RaftdbError, verdicts: readonly Pick<Verdict, 'happened'>[]): RaftdbError {
  if (error.mayHaveHappened || !mayHaveHappened(verdicts)) {
    return error;
  }
  return new RaftdbError(
    `The write may have happened: an earlier attempt got no definite response. The last attempt failed: ${error.message}`,
    { code: 'OUTCOME_UNKNOWN', status: error.status, mayHaveHappened: true, cause: error },
  );
}

/** What a call rejects with after its signal has aborted: the reason, unless that would claim that nothing was changed. */
export function abortOutcomeOf(reason: unknown, verdicts: readonly Pick<Verdict, 'happened'>[]): unknown {
  if (!(reason instanceof RaftdbError) || reason.mayHaveHappened || !mayHaveHappened(verdicts)) {
    return reason;
  }
  return asUncertain(reason, 'The write was in progress and may have happened.');
}

/** Keeps the code, on which programs branch. */
function asUncertain(error: RaftdbError, explanation: string): RaftdbError {
  const { message, code, status, requestId, details } = error;
  const facts = { code, status, requestId, details, mayHaveHappened: true, cause: error };
  return new RaftdbError(`${message} ${explanation}`, facts);
}

function mayHaveHappened(verdicts: readonly Pick<Verdict, 'happened'>[]): boolean {
  return verdicts.some(({ happened }) => happened !== 'no');
}
