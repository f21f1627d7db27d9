import type { Call } from '../call.js';
import { isWrongSite } from '../verdict.js';
import type { Attempt, Failed } from './attempt.js';

/** A longer body needs more than one round trip on a new connection, so it is not sent just to be rejected. */
export const rejectedBodyBytesMax = 16 * 1024;

/** It needs no permission, and changes nothing if a proxy drops its expiry. */
const emptyTransaction = { method: 'POST', path: '/txn?redirect=false', body: '{"then":[{"op":"txn"}]}' } as const;

/** A short attempt that asks for the log time in place of a call. It never succeeds, so it cannot pass for the call's result. */
export function timeRequestFor(call: Call): Pick<Attempt, 'call' | 'parser'> {
  // A program may be unable to supply an upload twice, so that does not rely on a proxy allowing another route.
  const request = call.kind === 'upload' ? { ...call, body: '' } : { ...emptyTransaction, signal: call.signal };
  return { call: { ...request, kind: 'timeRequest' }, parser: refuseSuccess };
}

/** Whether such an attempt shows that it gets no time: a proxy drops the expiry, or refuses the route. */
export function isTimeWithheld(call: Call, { attempt, error, next }: Failed): boolean {
  if (attempt.call.kind !== 'timeRequest') {
    return false;
  }
  return call.kind === 'upload'
    ? error.code === 'INVALID_BACKUP'
    : isWrongSite(error) || (next === 'stop' && error.status !== 401);
}

function refuseSuccess(): never {
  throw new Error('it has no log time');
}
