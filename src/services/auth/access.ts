import { Injectable } from '@nestjs/common';
import { jwtTimeRefusals } from '../../shared/protocol/jwt-times.js';
import { KeyValueStore, leaseText } from '../../state-machine/index.js';
import type { AccessRefusal, RequiredPermission, UsageScope } from '../../state-machine/index.js';
import type { Caller, Client } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { timeRefusal } from '../context/time-refusal.js';
import { isUnexpired } from '../../shared/protocol/stored-tokens.js';
import { BoundTokens } from './bound-tokens.js';
import { scopesOf } from './rule-scopes.js';
import { UnauthorizedClients } from './unauthorized-clients.js';

/** Decides what a client may read, by the state that the answer is taken from. What it writes is decided where that is applied. */
@Injectable()
export class Access {
  constructor(
    private readonly store: KeyValueStore,
    private readonly unauthorizedClients: UnauthorizedClients,
  ) {}

  /** Whether there are tokens, but none is required yet. See {@link recordIfUnauthorized}. */
  get isAnnounced(): boolean {
    const { hasRoot, required } = this.store.peek().auth.tokens;
    return hasRoot && !required;
  }

  /**
   * Call it in the turn of the event loop in which the store is read.
   *
   * @throws Problem UNAUTHENTICATED, FORBIDDEN.
   */
  require(caller: Caller, permissions: Iterable<RequiredPermission>): void {
    const refusal = this.refusal(caller, permissions);
    if (refusal !== null) {
      throw accessProblem(refusal, caller.client);
    }
  }

  /**
   * Tokens are shown and changed only by an admin, also while other requests need no token. Without a root token there are none.
   *
   * @throws Problem UNAUTHENTICATED, FORBIDDEN.
   */
  requireTokenAdmin(caller: Caller): void {
    const refusal = this.store.peek().auth.tokens.hasRoot ? this.strictRefusal(caller, [{ access: 'admin' }]) : null;
    if (refusal !== null) {
      throw accessProblem(refusal, caller.client);
    }
  }

  /** The keys that the client may read now. @throws Problem UNAUTHENTICATED. */
  readableScopes(caller: Caller): UsageScope[] {
    this.require(caller, []);
    const { tokens } = this.store.peek().auth;
    if (!tokens.required) {
      return [{ prefix: '' }];
    }
    const client = this.validClient(caller);
    return scopesOf((client && tokens.find(client.tokenId))?.rules ?? []);
  }

  /** Why the client may not do this now; null if it may. */
  refusal(caller: Caller, permissions: Iterable<RequiredPermission>): AccessRefusal | null {
    const { hasRoot, required } = this.store.peek().auth.tokens;
    if (!hasRoot) {
      return null;
    }
    if (required) {
      return this.strictRefusal(caller, permissions);
    }
    this.recordIfUnauthorized(caller, permissions);
    return null;
  }

  /** Records a client that would be refused if tokens were required, so that an operator can find it first (`GET /rights`). */
  recordIfUnauthorized(caller: Caller, permissions: Iterable<RequiredPermission>): void {
    if (this.strictRefusal(caller, permissions) !== null) {
      const token = caller.client?.tokenName ?? null;
      this.unauthorizedClients.record({ from: caller.address, request: caller.operation, token });
    }
  }

  /** As {@link refusal}, for what needs a token even while tokens are not required. */
  strictRefusal(caller: Pick<Caller, 'client'>, permissions: Iterable<RequiredPermission>): AccessRefusal | null {
    return this.store.peek().auth.refusal(this.validClient(caller) ?? undefined, permissions);
  }

  /**
   * The client of a request; null if it has no token, or one that has expired, was revoked or was replaced. A token expires by the
   * clock of this node: the time of the log stands still while nothing is written.
   */
  validClient({ client }: Pick<Caller, 'client'>): Client | null {
    if (client === null) {
      return null;
    }
    const { tokens } = this.store.peek().auth;
    const token = tokens.find(client.tokenId);
    if (token?.digest !== client.digest || !isUnexpired(token)) {
      return null;
    }
    if (client.jwt === undefined) {
      return client;
    }
    // A session cookie names the token that its JWT had when the session began.
    return isUnexpired(client.jwt) && !BoundTokens.of(tokens).isSuperseded(token, client.tokenName) ? client : null;
  }
}

/** The error for a refusal. It tells the subject of a JWT which of its tokens applies. */
export function accessProblem(refusal: AccessRefusal, client: Client | null = null): Problem {
  if (refusal.kind === 'unauthenticated') {
    if (client?.jwt !== undefined && !isUnexpired(client.jwt)) {
      return timeRefusal(jwtTimeRefusals.exp);
    }
    return new Problem(
      'UNAUTHENTICATED',
      'Send a token that is valid, as "Authorization: Bearer ID.SECRET". The root token is "root." followed by the secret in the root token file. Nothing was changed.',
    );
  }
  const { need } = refusal;
  const chosen = client?.jwt === undefined ? '' : `${client.tokenName} uses the token ${client.jwt.boundName}. `;
  if ('lease' in need) {
    const detail = `${chosen}The lease ${leaseText(need.lease)} belongs to another subject or a token with a different name, or has no owner and a key that this token may not write. Nothing was changed.`;
    return new Problem('FORBIDDEN', detail);
  }
  const detail = `${chosen}The token does not allow this; nothing was changed. Required rule: ${JSON.stringify(need)}`;
  return new Problem('FORBIDDEN', detail, { members: { rule: need } });
}
