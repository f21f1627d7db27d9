import { clockToleranceSeconds, jwtTimeRefusals } from '../../../../src/api/jwt-times.js';
import type { RaftdbError } from '../errors.js';
import { objectIn } from './verdict.js';

/** Nodes up to 0.6.0 do not say why they end a wait. The response to its next attempt does. */
const unexplainedRefusal = 'Send a token that is valid';

/** Whether a node has refused a JWT for its times although it is valid at `dateMs`, so that another node may accept it. */
export function isClockRefusal(
  { code, message }: RaftdbError,
  { authorization, waitMs }: { readonly authorization: string; readonly waitMs: number },
  dateMs: number,
): boolean {
  const refusals = [...Object.values(jwtTimeRefusals), ...(waitMs > 0 ? [unexplainedRefusal] : [])];
  if (code !== 'UNAUTHENTICATED' || !refusals.some((refusal) => message.startsWith(refusal))) {
    return false;
  }
  const { exp, nbf = 0 } = claimsOf(authorization) ?? {};
  return (Number(nbf) - clockToleranceSeconds) * 1000 <= dateMs && dateMs < Number(exp) * 1000;
}

/** Unverified, and with strings that are not decoded as UTF-8. Null unless the header has a JWT. */
function claimsOf(authorization: string): Readonly<Record<string, unknown>> | null {
  const [, payload = ''] = authorization.split('.');
  try {
    return objectIn(atob(payload.replaceAll('-', '+').replaceAll('_', '/')));
  } catch {
    return null;
  }
}
