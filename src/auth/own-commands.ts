import type { RaftService, RequestOptions } from '../consensus/raft.service.js';
import type { Client } from '../http/index.js';
import { handleResult } from '../state-machine/index.js';
import type { AccessRefusal, Command, CommandResult, ResultHandlers, ResultKindOf } from '../state-machine/index.js';
import { encodeFor } from './client-commands.js';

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
export async function proposeOwn<C extends Command, T>(
  raft: Pick<RaftService, 'proposeOwn'>,
  { command, client = null }: { readonly command: C; readonly client?: Client | null },
  options: RequestOptions,
  handlers: ResultHandlers<OwnResultKind<C>, T>,
): Promise<T> {
  const result = await raft.proposeOwn(encodeFor(client, { idempotency: null, command }), options);
  return handleResult(result as CommandResult, handlers);
}
