import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { isRevoked } from '../../shared/rules/revoked-token.js';
import type { Actor, CommandEnvelope } from '../commands/commands.js';
import {
  checkedRenewalLevel,
  credentialsLevel,
  ownerlessLeaseLevel,
  authLevel,
  strictRenewalLevel,
  unbindLevel,
} from '../commands/levels.js';
import type { LeaseId } from '../commands/lifetimes.js';
import { joinPermissions, requiredPermissions } from '../commands/required-permissions.js';
import type { Result, ResultOf } from '../commands/result-handlers.js';
import { readToken, writeToken } from '../commands/auth-codec.js';
import type { RequiredPermission, AuthCommand, Token } from '../commands/auth-commands.js';
import type { Keyspace, Mutation } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { LogContext } from '../tables/log-context.js';
import { repeatable, requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { RuleIndex } from './rule-index.js';
import { changeTokens } from './token-changes.js';
import { TokenTable } from './token-table.js';

/** Why an actor may not do something. `need` is the first permission that its token lacks. */
export type AccessRefusal = Result<'unauthenticated' | 'forbidden'>;

/** The tokens, and what each permits. */
export class Auth {
  /** @param table - Empty below {@link authLevel}. */
  constructor(
    private readonly context: LogContext,
    private readonly features: { readonly keyspace: Keyspace; readonly leases: Leases },
    private table = TokenTable.none,
  ) {}

  /** A new object after each change, so that services can compare its identity. */
  get tokens(): TokenTable {
    return this.table;
  }

  get checksum(): Hash64 {
    return this.table.checksum;
  }

  /** Returns why a command is not permitted, or null. Until tokens are required, only changes of tokens need one. */
  commandRefusal(envelope: CommandEnvelope): AccessRefusal | null {
    const { command, actor } = envelope;
    if (command.kind === 'batch') {
      // Each write is checked when it is its turn, and fails alone.
      return this.table.required ? this.refusal(actor, []) : null;
    }
    const permissions = this.table.required || command.kind === 'rights' ? requiredPermissions(envelope) : null;
    return permissions === null ? null : this.refusal(actor, this.withLeasedKeys(permissions, envelope));
  }

  /** Returns the first missing permission, or null. An actor without a token has none. */
  refusal(actor: Actor | undefined, permissions: Iterable<RequiredPermission>): AccessRefusal | null {
    const allows = this.permissionsOf(actor);
    if (allows === null) {
      return { kind: 'unauthenticated' };
    }
    for (const need of permissions) {
      if (!allows(need)) {
        return { kind: 'forbidden', need };
      }
    }
    return null;
  }

  /** Tells what an actor may do, for the duration of one command. Null if it has no token. */
  permissionsOf(actor: Actor | undefined): ((need: RequiredPermission) => boolean) | null {
    const token = this.tokenOf(actor);
    if (token === undefined) {
      return null;
    }
    const rules = RuleIndex.of(token.rules);
    // A command can name one lease many times, and checking it can take a look at each of its keys.
    let checked: Map<LeaseId, boolean> | undefined;
    const isOpen = (lease: LeaseId): boolean => {
      const isAllowed = checked?.get(lease) ?? this.isOpenTo(token, lease, actor);
      (checked ??= new Map()).set(lease, isAllowed);
      return isAllowed;
    };
    return (need) => rules.allows(need) || ('lease' in need && isOpen(need.lease));
  }

  isReadOnly(actor: Actor | undefined): boolean {
    const token = this.table.required ? this.tokenOf(actor) : undefined;
    return token?.rules.every(({ access }) => access === 'read') === true;
  }

  mayRenew(actor: Actor | undefined, lease: LeaseId): boolean {
    return this.renewalRefusal(actor, lease) === null;
  }

  renewalRefusal(actor: Actor | undefined, lease: LeaseId): AccessRefusal | null {
    return this.table.required ? this.refusal(actor, this.renewalPermissions(actor, lease)) : null;
  }

  /**
   * A caller that loses its permissions must also lose its locks and registrations. So a renewal, or a lock request
   * that uses the lease, needs permission to write every key of the lease, but only if the rules differ from those of
   * the grant or the last renewal. Checking every time would make the cost grow with the lease. It would also end the
   * lease of a program whose key an admin has copied elsewhere, because a copy keeps its lease. Such a lease still
   * expires at the next change of the rules.
   *
   * A refused lease expires after its TTL, so its holder has stopped before the next one gets the lock.
   */
  *renewalPermissions(actor: Actor | undefined, lease: LeaseId): Generator<RequiredPermission, void> {
    const { keyspace, leases } = this.features;
    yield { lease };
    const [before, now] = [leases.find(lease)?.rulesHash, this.rulesHashOf(actor)];
    if (before !== undefined && now !== 0 && before !== now) {
      yield* writePermissions(keyspace.leasedKeys(lease));
    }
  }

  /** What a lease records when this actor is granted it, or renews it. */
  rulesHashOf(actor: Actor | undefined): number {
    const isChecked = this.table.required && this.context.level >= checkedRenewalLevel;
    const token = isChecked ? this.tokenOf(actor) : undefined;
    return token === undefined ? 0 : RuleIndex.of(token.rules).hash;
  }

  /** If the owner attaches a key under other rules than the lease has recorded, the next renewal checks it even if those rules return. */
  noteAttached({ actor, tokenName }: Mutation, id: LeaseId): void {
    const { leases } = this.features;
    const lease = this.context.level >= strictRenewalLevel ? leases.find(id) : undefined;
    if (lease?.owner === tokenName && lease.rulesHash !== 0 && lease.rulesHash !== this.rulesHashOf(actor)) {
      leases.forgetRules(lease);
    }
  }

  /** Below `strictRenewalLevel`, a retried lock request renews a lease without permission. The next keepalive must then check its keys. */
  rulesHashAfterAcquire(actor: Actor | undefined, lease: LeaseId): number {
    return this.mayRenew(actor, lease) ? this.rulesHashOf(actor) : 0;
  }

  /** Changes of tokens have no revision. */
  apply(mutation: Mutation, command: AuthCommand): ResultOf<AuthCommand> {
    const { revision } = this.features.keyspace;
    const changed = changeTokens(this.table, command, { revision, level: this.context.level });
    if (typeof changed === 'string') {
      return { kind: 'rightsRefused', reason: changed };
    }
    if (changed === null) {
      return { kind: 'noted' };
    }
    this.table = changed;
    // Unlike `noted`, the result `written` is remembered for retries.
    const isRemembered = mutation.requestKey !== '' && this.context.level >= credentialsLevel;
    return isRemembered ? { kind: 'written', revision } : { kind: 'noted' };
  }

  /**
   * One summary (required u8, number of tokens u53), and the tokens by id in the format of auth-codec.ts. Neither below
   * {@link authLevel}.
   */
  freeze(): Record<'summary' | 'tokens', SnapshotRecords> {
    const { table } = this;
    const hasTokens = this.context.level >= authLevel;
    return {
      summary: { items: hasTokens ? [table] : [], write: writeSummary },
      tokens: { items: hasTokens ? repeatable(() => table.all()) : [], write: writeToken },
    };
  }

  /** @returns The number of tokens that follow. @throws MalformedBytesError. */
  loadSummary(page: ByteReader): number {
    requireIntact(this.context.level >= authLevel, 'rights are out of place');
    this.table = this.table.requiring(page.flag());
    return page.u53();
  }

  /** @throws MalformedBytesError. */
  loadToken(page: ByteReader): void {
    this.table = this.table.with(readToken(page));
  }

  private tokenOf(actor: Actor | undefined): Token | undefined {
    const token = actor && this.table.findActor(actor.tokenId);
    return token !== undefined && isRevoked(token) && this.context.level >= unbindLevel ? undefined : token;
  }

  /** Adds the permissions for the keys that a command deletes or prolongs through their lease. */
  private withLeasedKeys(
    permissions: Iterable<RequiredPermission>,
    { command, actor }: CommandEnvelope,
  ): Iterable<RequiredPermission> {
    if (command.kind === 'lease' && command.step === 'revoke') {
      return joinPermissions(permissions, writePermissions(this.revokedKeys(command.id)));
    }
    if (command.kind === 'lock' && command.step === 'acquire' && command.ttlMs === 0) {
      return joinPermissions(permissions, this.renewalPermissions(actor, command.lease));
    }
    return permissions;
  }

  /** Whether a token may use a lease. Each subject of a bound token has its own. One that has ended is open to all, so that they are told so. */
  private isOpenTo(token: Token, id: LeaseId, actor: Actor | undefined): boolean {
    const owner = this.features.leases.find(id)?.owner;
    if (owner === '' && this.context.level >= ownerlessLeaseLevel) {
      return this.mayWriteKeysOf(token, id);
    }
    return (
      owner === undefined || owner === '' || owner === (token.binding === undefined ? token.name : actor?.tokenName)
    );
  }

  /** A lease that was granted without a token has no owner until its next renewal. Until then its keys say who may use it. */
  private mayWriteKeysOf({ rules }: Token, id: LeaseId): boolean {
    const index = RuleIndex.of(rules);
    for (const need of writePermissions(this.features.keyspace.unorderedLeasedKeys(id))) {
      if (!index.allows(need)) {
        return false;
      }
    }
    return true;
  }

  /** An expired lease keeps its keys for a moment. Revoking it deletes none, and no refusal may name them to a stranger. */
  private revokedKeys(id: LeaseId): Iterable<string> {
    const { keyspace, leases } = this.features;
    return leases.find(id) === undefined && this.context.level >= ownerlessLeaseLevel ? [] : keyspace.leasedKeys(id);
  }
}

/** The permissions to write or delete these keys. */
export function* writePermissions(keys: Iterable<string>): Generator<RequiredPermission, void> {
  for (const key of keys) {
    yield { access: 'write', key };
  }
}

function writeSummary(page: ByteWriter, { required, size }: TokenTable): void {
  page.u8(Number(required)).u53(size);
}
