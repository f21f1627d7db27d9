import type { RaftService, RequestOptions } from '../../consensus/raft.service.js';
import type { Client } from '../../http/index.js';
import { handleResult } from '../../state-machine/index.js';
import type {
  AccessRefusal,
  Command,
  CommandResult,
  Idempotency,
  ResultHandlers,
  ResultKindOf,
} from '../../state-machine/index.js';
import { encodeFor } from './gateway.js';

/** The commands that need no permission, see `needsOf`. */
type Unrestricted = { kind: 'level' | 'history' } | { step: 'expire' | 'root' | 'renew' | 'leave' };

export type OwnResultKind<C extends Command> =
  ResultKindOf<C> | (C extends Unrestricted ? never : AccessRefusal['kind']);

/**
 * Replicates a command that the node itself initiates, optionally on behalf of a client. It is neither audited nor counted as a write.
 *
 * @returns What the handler of its result returns.
 * @throws ConsensusError.
 */
export async function proposeOwn<C extends Command, T, I extends Idempotency | null = null>(
  raft: Pick<RaftService, 'proposeOwn'>,
  own: { readonly command: C; readonly client?: Client | null; readonly idempotency?: I },
  options: RequestOptions,
  handlers: ResultHandlers<
    OwnResultKind<C> | (I extends null ? never : 'idempotencyKeyReused' | 'idempotencyTableFull'),
    T
  >,
): Promise<T> {
  const { command, client = null, idempotency = null } = own;
  const result = await raft.proposeOwn(encodeFor(client, { idempotency, command }), options);
  return handleResult(result as CommandResult, handlers);
}
