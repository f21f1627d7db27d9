import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import { budgetOf } from '../../platform/config/table/memory-budget.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import { encodeCommand, handleResult, KeyValueStore, requiredPermissions } from '../../state-machine/index.js';
import type {
  AccessRefusal,
  Command,
  CommandEnvelope,
  CommandResult,
  Idempotency,
  MemberCapacity,
  ResultHandlers,
  ResultKindOf,
  SchemaCheck,
} from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import { describeCommand, endOf } from '../auth/audit-entry.js';
import { AuditLog } from '../auth/audit-log.js';
import type { Problem } from '../context/problem.js';
import type { RequestContext, Client } from '../context/request-context.js';
import { ClientLimits } from '../limits/client-limits.js';
import { checkDeadline, needsCheck, violationProblem, violationsOf } from '../validation/check-command.js';
import type { Violations } from '../validation/check-command.js';
import { validationBusy, Validator } from '../validation/validator.js';
import { Expiries } from './expiries.js';
import { ReadBarrier } from './read-barrier.js';
import { isSharedRefusal, refusalProblem } from './refusals.js';
import type { SharedRefusal } from './refusals.js';
import { levelRefusal, requiredLevel } from './required-level.js';

/** No token has this id. */
const endedActorId = 'ended';

/** What every write of a client can carry besides its command. */
export type WriteOptions = Pick<CommandEnvelope, 'idempotency' | 'fence'>;

/** A command that a client asks for. */
export interface Proposal<C extends Command = Command> extends WriteOptions {
  readonly command: C;
  /** For a batch: told which writes break a schema, since their results do not say how. */
  readonly onViolations?: (violations: Violations) => void;
}

/** A proposal with the expiry of its call. */
type Admitted = Proposal & Pick<CommandEnvelope, 'expiresMs'>;

/** One function for each result of a command that is no shared refusal. */
export type Handlers<C extends Command, T> = ResultHandlers<Exclude<ResultKindOf<C>, SharedRefusal>, T>;

/** The commands that need no permission, see `requiredPermissions`. */
type Unrestricted = { kind: 'level' | 'history' | 'quota' } | { step: 'expire' | 'root' | 'renew' | 'leave' };

type OwnResultKind<C extends Command, I extends Idempotency | null> =
  | ResultKindOf<C>
  | (C extends Unrestricted ? never : AccessRefusal['kind'])
  | (C extends { step: 'acquire' } ? 'quotaExceeded' | 'prefixFull' : never)
  | (I extends null ? never : 'idempotencyKeyReused' | 'idempotencyTableFull');

/** The only way by which a command reaches the log. Every method can throw `ConsensusError`. */
@Injectable()
export class Gateway {
  private capacity: MemberCapacity | undefined;

  constructor(
    private readonly raft: RaftService,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly audit: AuditLog,
    private readonly store: KeyValueStore,
    private readonly validator: Validator,
    private readonly expiries: Expiries,
    private readonly clients: ClientLimits,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** What this node can hold. */
  get ownCapacity(): MemberCapacity {
    const { settings } = this;
    return (this.capacity ??= {
      id: settings.id,
      storeBytes: settings.storeBytesMax,
      idempotencyBytes: settings.idempotencyReserveBytes,
      historyBytes: Math.max(settings.historyBytesMax, budgetOf('historyBytesMax', settings.memoryBytes)),
    });
  }

  /**
   * Checks the feature level and the schemas, replicates the command with the caller's token and expiry, and audits it.
   *
   * @returns What the handler of its result returns.
   * @throws Problem UPGRADE_PENDING, SCHEMA_VIOLATION, EXPIRY_REJECTED, or a shared refusal.
   */
  async propose<C extends Command, T>(
    context: RequestContext,
    proposal: Proposal<C>,
    handlers: Handlers<C, T>,
  ): Promise<T> {
    const expiry = context.expiry && (await this.expiries.admit(context));
    const admitted = expiry === undefined ? proposal : { expiresMs: expiry.expiresMs, ...proposal };
    const replicated = this.onBehalfOf(context, {
      level: requiredLevel(proposal.command),
      attempt: (client) => this.replicate(context, client ?? nameOnly(context.client), admitted),
      isRefused: isUnauthenticated,
    });
    const conclude = (result: CommandResult): T => this.conclude(context, proposal, result, handlers);
    const described = this.audit.isOn ? describeCommand(proposal.command) : null;
    return described === null
      ? conclude(await replicated)
      : this.audit.concluding(context, { ...described, endOf }, () => replicated, conclude);
  }

  /** The problem of a result that means the same for every command. */
  problemOf(refusal: CommandResult, client: Client | null): Problem {
    return refusalProblem(refusal, client, this.store.peek().quota.dataBytes);
  }

  /**
   * Replicates a command that the node itself initiates, optionally for a client. It is neither audited nor counted as a write.
   *
   * @returns What the handler of its result returns.
   * @throws Problem UPGRADE_PENDING.
   */
  async proposeOwn<C extends Command, T, I extends Idempotency | null = null>(
    own: { readonly command: C; readonly client?: Client | null; readonly idempotency?: I },
    options: RequestOptions,
    handlers: ResultHandlers<OwnResultKind<C, I>, T>,
  ): Promise<T> {
    const { command, client = null, idempotency = null } = own;
    const required = requiredLevel(command);
    if (this.raft.level < required) {
      throw levelRefusal({ current: this.raft.level, required });
    }
    const result = await this.raft.proposeOwn(encodeFor(client, { idempotency, command }), options);
    return handleResult(result as CommandResult, handlers);
  }

  /** The checks of {@link propose} around work that reaches the log in a batch. @throws Problem UPGRADE_PENDING. */
  async onBehalfOf<R>(context: RequestContext, { level, attempt, isRefused }: ClientWork<R>): Promise<R> {
    const { deadline, timeline } = context;
    timeline?.enter('wait');
    if (this.raft.level < level) {
      await this.barrier.requireLevel(level, deadline);
    }
    const client = this.access.validClient(context);
    const result = await attempt(client);
    timeline?.enter('handle');
    this.expiries.reportTime(context);
    // This node has caught up by applying the refusal, and may know the token now, or another one for the same JWT.
    const learned = isRefused(result) ? this.access.validClient(context) : null;
    return learned === null || learned.tokenId === client?.tokenId ? result : attempt(learned);
  }

  private conclude<C extends Command, T>(
    context: RequestContext,
    proposal: Proposal<C>,
    result: CommandResult,
    handlers: Handlers<C, T>,
  ): T {
    // The state machine has decided on the permissions. This only records who will be refused once tokens are required.
    if (this.access.isAnnounced && !isUnauthenticated(result) && result.kind !== 'forbidden') {
      this.access.recordIfUnauthorized(context, requiredPermissions(proposal) ?? []);
    }
    if (result.kind === 'expiryRejected') {
      throw this.expiries.rejection(this.store.peek().timeMs);
    }
    if (result.kind === 'prefixFull') {
      this.clients.countFullPrefix(context);
    }
    if (isSharedRefusal(result)) {
      throw this.problemOf(result, context.client);
    }
    return handleResult(result, handlers);
  }

  private replicate(context: RequestContext, client: Client | null, proposal: Admitted): Promise<CommandResult> {
    const validated = (): Promise<CommandResult> => this.sendValidated(context, client, proposal);
    return needsCheck(this.store.peek().schemas.table, proposal.command)
      ? validated()
      : this.send(context, envelopeFor(client, proposal)).then((result) =>
          result.kind === 'schemaOutdated' ? validated() : result,
        );
  }

  /**
   * An invalid write enters the log too, with its verdict: only there is it known whether the schemas are current, and whether an
   * earlier attempt has succeeded (ADR 32).
   *
   * @throws Problem SCHEMA_VIOLATION, OVERLOADED.
   */
  private async sendValidated(
    context: RequestContext,
    client: Client | null,
    proposal: Admitted,
  ): Promise<CommandResult> {
    const deadline = checkDeadline(context, proposal.idempotency);
    do {
      const { table } = this.store.peek().schemas;
      const violations = await violationsOf(proposal.command, { validator: this.validator, table, deadline });
      proposal.onViolations?.(violations);
      const check = { digest: table.digest, invalid: [...violations.keys()] };
      const result = await this.send(context, envelopeFor(client, proposal, check));
      if (result.kind === 'schemaViolation') {
        throw violationProblem(violations.get(0));
      }
      if (result.kind !== 'schemaOutdated') {
        return result;
      }
      // By applying the refusal, this node has learned the current schemas.
    } while (deadline.timeoutMs > 1);
    throw validationBusy;
  }

  private send(context: RequestContext, envelope: CommandEnvelope): Promise<CommandResult> {
    const refusal = this.store.localRefusal(envelope, this.ownCapacity);
    if (refusal !== null) {
      return Promise.resolve(refusal);
    }
    const options = optionsOf(context, envelope.command);
    return this.raft.propose(encodeCommand(envelope), options, context.timeline) as Promise<CommandResult>;
  }
}

interface ClientWork<R> {
  /** The feature level that it needs. */
  readonly level: number;
  /** Gets the caller's token if that is valid. */
  readonly attempt: (client: Client | null) => Promise<R>;
  /** Whether a result can be due to a missing token. */
  readonly isRefused: (result: R) => boolean;
}

function optionsOf({ deadline }: RequestContext, command: Command): RequestOptions {
  return command.kind === 'batch'
    ? { timeoutMs: deadline.timeoutMs, queueMs: deadline.queueMs, operations: command.writes.length }
    : deadline;
}

function isUnauthenticated({ kind }: CommandResult): boolean {
  return kind === 'unauthenticated';
}

/** An ended token has no permission, but keeps its name: the results of its earlier attempts are remembered under it. */
function nameOnly(client: Client | null): Client | null {
  return client === null ? null : { ...client, actorId: endedActorId };
}

/** The bytes of a command in the name of a client. */
export function encodeFor(client: Client | null, proposal: Proposal): Uint8Array {
  return encodeCommand(envelopeFor(client, proposal));
}

function envelopeFor(
  client: Client | null,
  { command, idempotency, fence, expiresMs }: Admitted,
  check?: SchemaCheck,
): CommandEnvelope {
  const actor = client === null ? undefined : { tokenId: client.actorId, tokenName: client.tokenName };
  return { command, idempotency, fence, actor, check, expiresMs };
}
