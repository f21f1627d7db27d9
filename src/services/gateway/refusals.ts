import { counted } from '../../shared/lib/counted.js';
import { sizeText } from '../../shared/lib/size-text.js';
import { handleResult, keysPerLeaseMax } from '../../state-machine/index.js';
import type { CommandResult, Horizon, Result, ResultHandlers } from '../../state-machine/index.js';
import { accessProblem } from '../auth/access.js';
import type { Client } from '../context/request-context.js';
import { Problem } from '../context/problem.js';

const responsesRemedy =
  'Retry later, send a shorter Idempotency-Retention, or give every member more memory or a higher --idempotency-reserve-bytes.';

/** The results that mean the same for every command that can have them. The gateway throws them, so no service handles one. */
const problems = {
  unauthenticated: accessProblem,
  forbidden: accessProblem,
  idempotencyKeyReused: () =>
    new Problem('IDEMPOTENCY_KEY_REUSED', 'Nothing was changed. Use a new Idempotency-Key for a new request.'),
  idempotencyTableFull: () =>
    new Problem('OVERLOADED', `No more idempotency keys can be stored; nothing was changed. ${responsesRemedy}`),
  prefixFull,
  lockLost,
  lockTableFull: () => new Problem('OVERLOADED', 'Too many requests wait for locks. Nothing was changed.'),
  leaseNotFound,
  leaseFull: () =>
    new Problem('INVALID_PARAMETER', `A lease can have at most ${keysPerLeaseMax} keys. Nothing was changed.`),
  leaseTableFull: () => new Problem('OVERLOADED', 'There are too many leases. Nothing was changed.'),
} satisfies Partial<ResultHandlers<CommandResult['kind'], Problem>>;

export type SharedRefusal = keyof typeof problems | 'quotaExceeded';

export function isSharedRefusal({ kind }: CommandResult): boolean {
  return kind in problems || kind === 'quotaExceeded';
}

/** @param dataBytes - See {@link quotaRemedy}. @throws Error if the result is no shared refusal. */
export function refusalProblem(result: CommandResult, client: Client | null, dataBytes: number): Problem {
  if (result.kind === 'quotaExceeded') {
    const { usedBytes, limitBytes } = result;
    const detail = `The write would exceed the quota: the store uses ${sizeText(usedBytes)} of ${sizeText(limitBytes)}. Nothing was changed. ${quotaRemedy({ usedBytes, dataBytes })}`;
    return new Problem('STORAGE_FULL', detail, { members: { usedBytes, limitBytes } });
  }
  return result.kind === 'forbidden'
    ? accessProblem(result, client)
    : handleResult<keyof typeof problems, Problem>(result, problems);
}

/** What frees the larger part of a full store. The used bytes that are no data are remembered responses beyond their reserve. */
export function quotaRemedy({ usedBytes, dataBytes }: Record<'usedBytes' | 'dataBytes', number>): string {
  const responseBytes = usedBytes - dataBytes;
  return responseBytes > dataBytes
    ? `Remembered responses to writes with an Idempotency-Key take ${sizeText(responseBytes)} of that, until they expire. ${responsesRemedy}`
    : 'Delete keys, or give every member more memory or a higher --store-bytes-max.';
}

/** A result handler that fails the request. */
export function refuseWith<R>(problemOf: (result: R) => Problem): (result: R) => never {
  return (result) => {
    throw problemOf(result);
  };
}

/** It leaves out the usage, since the caller may write only a part of the prefix. */
function prefixFull({ prefix, of, max }: Result<'prefixFull'>): Problem {
  const amount = of === 'bytes' ? sizeText(max) : counted(max, 'key');
  return new Problem(
    'STORAGE_FULL',
    `The write would take the prefix ${JSON.stringify(prefix)} beyond its limit of ${amount}. Nothing was changed. Delete keys with that prefix, or have an admin raise the limit.`,
    { members: { prefix, [of === 'bytes' ? 'maxBytes' : 'maxKeys']: max } },
  );
}

function lockLost(): Problem {
  return new Problem('LOCK_LOST', 'The lock is not held with this fence any more. Nothing was changed: stop the work.');
}

export function leaseNotFound(): Problem {
  return new Problem(
    'LEASE_NOT_FOUND',
    'The lease has expired, was revoked or never existed. Nothing was changed; create a new lease.',
  );
}

/**
 * The refusal of a revision before a horizon.
 *
 * @param advice - What to do, a sentence. Without it, the refusal names the setting if the history is too short.
 */
export function revisionGone(revision: number, { oldest, erasedKey }: Horizon, advice?: string): Problem {
  const detail =
    erasedKey === undefined
      ? `The history of the store begins at revision ${oldest}. ${advice ?? 'history-bytes-max sets how much is kept.'}`
      : `The key ${JSON.stringify(erasedKey)} was erased, and is unknown before revision ${oldest}. ` +
        (advice ?? 'Read a later revision, or other keys.');
  return new Problem('REVISION_GONE', detail, { members: { revision, oldest, ...(erasedKey && { erasedKey }) } });
}
