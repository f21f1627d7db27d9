import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { StartingError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { TokenTable } from '../../state-machine/index.js';
import type { Caller, Client } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { timeRefusal } from '../context/time-refusal.js';
import { Access, accessProblem } from './access.js';
import { AuditLog } from './audit-log.js';
import { BoundTokens } from './bound-tokens.js';
import { isUnexpired } from '../../shared/protocol/stored-tokens.js';
import { joinId } from './credentials.js';
import type { Credentials } from './credentials.js';
import { FailedAttempts } from './failed-attempts.js';
import { identifyClient } from './identify-client.js';
import { NodeSecrets } from './node-secrets.js';

/** Most groups that an error lists. */
const listedGroupsMax = 20;

/**
 * Who may use a route once tokens are required, as far as this node knows. What changes something is decided again where it is known for
 * certain.
 *
 * - `admin`: a token that allows everything.
 * - `token`: any token. The handler, or the state, decides which keys it reaches.
 * - `member`: an admin, or another node.
 * - `metrics`: an admin, or everybody if a setting says so.
 * - `tokenAdmin`: an admin, also while other routes need no token.
 * - `self`: any token, also while other routes need none.
 */
export type RouteAccess = 'admin' | 'token' | 'member' | 'metrics' | 'tokenAdmin' | 'self';

/** A request before it reaches its handler. */
export interface Attempt {
  readonly credentials: Credentials | null;
  readonly access: RouteAccess;
  readonly isWrite: boolean;
  readonly hasIdempotencyKey: boolean;
}

/** Verifies credentials, and refuses callers whose token does not permit an operation at all. */
@Injectable()
export class Authenticator {
  private readonly failed = new FailedAttempts();
  /** Whether this node knows if tokens are required. One that was started with a secret asks a leader first. */
  private isInformed: boolean;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly access: Access,
    private readonly secrets: NodeSecrets,
    private readonly audit: AuditLog,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.isInformed = secrets.authorization === null;
  }

  /** Whether the cluster is known to have no tokens. */
  get isDisabled(): boolean {
    return this.isInformed && !this.store.peek().auth.tokens.hasRoot;
  }

  /** Whether every request needs a token. */
  get isRequired(): boolean {
    return this.store.peek().auth.tokens.required;
  }

  /** Unlike {@link isRequired}, it is also true while the cluster waits for its root token. */
  get refusesAnonymous(): boolean {
    return this.isRequired || this.secrets.isRootAwaited(this.store);
  }

  /** Compares the secret once. What the token allows, and whether it still counts, is decided each time. */
  identifier(credentials: Credentials): () => Client | null {
    let client: Client | null = null;
    let known: TokenTable | undefined;
    return () => {
      const { tokens } = this.store.peek().auth;
      // While its request is open, a JWT may come under another token.
      if (tokens !== known && (client === null || credentials.jwt !== null)) {
        known = tokens;
        client = identifyClient(credentials, this.store) ?? client;
      }
      return client;
    };
  }

  /** See {@link NodeSecrets.isOwn}. @throws Problem UNAUTHENTICATED. */
  isNode(credentials: Credentials): boolean {
    if (this.secrets.isOwn(credentials, this.store)) {
      return true;
    }
    if (credentials.id === joinId && this.refusesAnonymous) {
      throw new Problem(
        'UNAUTHENTICATED',
        'The nodes have different secrets. Start all with the same --root-token-file, or the same --join-token-file.',
      );
    }
    return false;
  }

  /** Whether these are the credentials of a node or of a valid token, as far as this node knows. */
  isValid(credentials: Credentials | null): boolean {
    return (
      credentials !== null &&
      (this.secrets.isOwn(credentials, this.store) ||
        this.access.validClient({ client: identifyClient(credentials, this.store) }) !== null)
    );
  }

  /**
   * For a caller that is refused unless it has a valid token or tokens are required. A node that lags may not know either yet.
   *
   * @throws Problem TOO_MANY_REQUESTS; ConsensusError.
   */
  async admitsAfterCatchingUp(credentials: Credentials | null, address: string): Promise<boolean> {
    await this.inform();
    if (credentials !== null && !this.isRequired && !this.isValid(credentials)) {
      await this.askLeader(address);
    }
    return this.isRequired || this.isValid(credentials);
  }

  /** @throws Problem UNAUTHENTICATED, FORBIDDEN, TOO_MANY_REQUESTS; ConsensusError. */
  async admit(caller: Caller, attempt: Attempt): Promise<true> {
    if (caller.client === null) {
      await this.inform();
      if (!this.store.peek().auth.tokens.hasRoot) {
        return true;
      }
      if (attempt.credentials !== null) {
        await this.learnToken(caller, attempt);
      }
    }
    this.requireAccess(caller, attempt);
    return true;
  }

  /**
   * An earlier attempt of a write may have come by a node that knew its token. Its answer is remembered for the name of that, and a node
   * that does not know it yet would let the write take effect again.
   */
  async catchUp(): Promise<true> {
    await this.raft.read('consistent', { timeoutMs: this.settings.requestTimeoutMs });
    return true;
  }

  /** A token that this node does not know may be newer than what it has applied. */
  private async learnToken(caller: Caller, { access, hasIdempotencyKey, credentials }: Attempt): Promise<void> {
    if (credentials?.jwt instanceof Problem) {
      // As an anonymous request, a retry would not find the result of its first attempt.
      if (hasIdempotencyKey && !this.isRequired) {
        throw credentials.jwt;
      }
      return;
    }
    if (this.isRequired || alwaysNeedsToken(access)) {
      await this.askLeader(caller.address);
    } else if (hasIdempotencyKey) {
      await this.catchUp();
    }
  }

  private requireAccess(caller: Caller, { access, isWrite, credentials }: Attempt): void {
    const permissions = access === 'token' || access === 'self' ? [] : [{ access: 'admin' } as const];
    const refusal = alwaysNeedsToken(access)
      ? this.access.strictRefusal(caller, permissions)
      : this.access.refusal(caller, permissions);
    if (refusal === null) {
      return;
    }
    const { client } = caller;
    const problem =
      (client === null ? jwtProblem(credentials, this.store.peek().auth.tokens) : this.expiryProblem(client)) ??
      accessProblem(refusal, client);
    if (isWrite) {
      this.audit.record(caller, { action: caller.operation, on: {}, outcome: problem.code });
    }
    throw problem;
  }

  private expiryProblem({ tokenId }: Client): Problem | null {
    const token = this.store.peek().auth.tokens.find(tokenId);
    return token === undefined || isUnexpired(token) ? null : timeRefusal('The token has expired.');
  }

  /** @throws Problem TOO_MANY_REQUESTS; ConsensusError. */
  private async askLeader(address: string): Promise<void> {
    if (this.failed.record(address)) {
      throw new Problem('TOO_MANY_REQUESTS', 'Too many invalid tokens came from this address. Check the token.', {
        retryAfterSeconds: 10,
      });
    }
    await this.catchUp();
  }

  /** A node that was down, or has just been founded, does not know yet whether it may let somebody in without a token. */
  private async inform(): Promise<void> {
    if (this.isInformed) {
      return;
    }
    await this.catchUp();
    if (this.secrets.isRootAwaited(this.store)) {
      throw new StartingError('the cluster has not stored its root token yet');
    }
    this.isInformed = true;
  }
}

/** Why a JWT has no token; null for other credentials. */
function jwtProblem(credentials: Credentials | null, tokens: TokenTable): Problem | null {
  const jwt = credentials?.jwt ?? null;
  if (jwt === null || jwt instanceof Problem) {
    return jwt;
  }
  const [ended] = BoundTokens.of(tokens).boundTo({ issuer: jwt.issuer, subject: jwt.subject });
  if (ended !== undefined) {
    return new Problem(
      'UNAUTHENTICATED',
      `The JWT is valid, but the token ${ended.id} of its subject ${JSON.stringify(jwt.subject)} was revoked or has expired. An admin can bind a new token, or remove the binding with "raftctl token revoke ${ended.id} --unbind", after which its groups apply. Nothing was changed.`,
    );
  }
  const detail = `The JWT is valid, but no token is bound to its subject ${JSON.stringify(jwt.subject)} of the issuer ${jwt.issuer}, ${groupsText(jwt.groups)}. Nothing was changed.`;
  return new Problem('UNAUTHENTICATED', detail);
}

function groupsText(groups: readonly string[]): string {
  if (groups.length === 0) {
    return 'and it has no groups';
  }
  const listed = groups.slice(0, listedGroupsMax).map((group) => JSON.stringify(group));
  const rest = groups.length > listed.length ? ` and ${groups.length - listed.length} more` : '';
  return `or to one of its groups ${listed.join(', ')}${rest}`;
}

function alwaysNeedsToken(access: RouteAccess): boolean {
  return access === 'tokenAdmin' || access === 'self';
}
