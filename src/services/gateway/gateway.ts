import { Injectable } from '@nestjs/common';
import { ReadTimeoutError, StartingError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import { Problem } from '../../http/index.js';
import type { ApiRequest } from '../../http/index.js';
import { encodeCommand, handleResult, needsOf, rootTokenId } from '../../state-machine/index.js';
import type {
  Command,
  CommandEnvelope,
  CommandResult,
  ResultHandlers,
  ResultKindOf,
} from '../../state-machine/index.js';
import { Access, accessProblem } from '../auth/access.js';
import type { Asking } from '../auth/access.js';
import { describeCommand, endOf } from '../auth/audit-entry.js';
import { AuditLog } from '../auth/audit-log.js';

/** No token has this id. */
const endedActorId = 'ended';

/** A command, without who asks for it. */
export type ClientCommand<C extends Command = Command> = Omit<CommandEnvelope, 'actor' | 'command'> & {
  readonly command: C;
};

/** Replicates what clients ask for, in the name of their tokens. */
@Injectable()
export class ClientCommands {
  constructor(
    private readonly raft: RaftService,
    private readonly access: Access,
    private readonly audit: AuditLog,
  ) {}

  /**
   * @returns What the handler of the command's result returns.
   * @throws Problem UNAUTHENTICATED, FORBIDDEN, IDEMPOTENCY_KEY_REUSED, OVERLOADED; ConsensusError.
   */
  async propose<C extends Command, T>(
    request: Asking,
    command: ClientCommand<C>,
    options: RequestOptions,
    handlers: ResultHandlers<ResultKindOf<C>, T>,
  ): Promise<T> {
    if (request.client?.actorId === rootTokenId) {
      await this.catchUp(options);
    }
    const client = this.access.validClient(request);
    let result = await this.replicate(request, client ?? nameOnly(request.client), command, options);
    if (result.kind === 'unauthenticated' && client === null) {
      // This node has caught up by applying the refusal, and may know the token now.
      const known = this.access.validClient(request);
      result = known === null ? result : await this.replicate(request, known, command, options);
    }
    throwSharedRefusal(result);
    if (this.access.isAnnounced) {
      this.access.refusal(request, needsOf(command) ?? []);
    }
    return handleResult(result, handlers);
  }

  /**
   * Call it before the token of an actor `rootTokenId` is validated. Below `credentialsLevel` the state machine cannot tell a
   * replaced root token from the current one, and this node may lag.
   *
   * @throws ConsensusError.
   */
  async catchUp(options: RequestOptions): Promise<void> {
    await this.raft.read('consistent', options).catch((error: unknown) => {
      // After a timeout a client has to assume that its write may have happened, and this one has not begun.
      throw error instanceof ReadTimeoutError ? new StartingError('this node has not caught up yet') : error;
    });
  }

  /** The state machine answers each command with a `CommandResult`. */
  private replicate(
    request: Asking,
    client: Asking['client'],
    command: ClientCommand,
    options: RequestOptions,
  ): Promise<CommandResult> {
    const replicate = (): Promise<CommandResult> =>
      this.raft.propose(encodeFor(client, command), options) as Promise<CommandResult>;
    const did = this.audit.isOn ? describeCommand(command.command) : null;
    return did === null ? replicate() : this.audit.during(request, { ...did, endOf }, replicate);
  }
}

/** An ended token has no permission, but keeps its name: the results of its earlier attempts are remembered under it. */
function nameOnly(client: Asking['client']): Asking['client'] {
  return client === null ? null : { ...client, actorId: endedActorId };
}

/** A handler that fails the request. */
export function refuseWith<R>(problemOf: (result: R) => Problem): (result: R) => never {
  return (result) => {
    throw problemOf(result);
  };
}

/** Translates the refusals that every command of a client can get. */
export function throwSharedRefusal(result: CommandResult): void {
  if (result.kind === 'unauthenticated' || result.kind === 'forbidden') {
    throw accessProblem(result);
  }
  if (result.kind === 'idempotencyKeyReused') {
    throw new Problem('IDEMPOTENCY_KEY_REUSED', 'Nothing was changed. Use a new Idempotency-Key for a new request.');
  }
  if (result.kind === 'idempotencyTableFull') {
    throw new Problem('OVERLOADED', 'No more answers can be remembered; nothing was changed. Retry later.');
  }
}

/** The bytes of a command in the name of a client. */
export function encodeFor(client: ApiRequest['client'], command: ClientCommand): Uint8Array {
  return encodeCommand(
    client === null ? command : { ...command, actor: { tokenId: client.actorId, tokenName: client.tokenName } },
  );
}
