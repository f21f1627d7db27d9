import { Inject, Injectable } from '@nestjs/common';
import type { CanActivate, ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { StartingError } from '../../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../../consensus/raft.service.js';
import { isWrite, Problem, SETTINGS } from '../../index.js';
import type { Client, RouteAccess, Settings } from '../../index.js';
import { credentialsLevel, KeyValueStore, rootActorId, rootTokenId } from '../../../state-machine/index.js';
import { Access, accessProblem, routeOf } from '../../../services/auth/access.js';
import { AuditLog } from '../../../services/auth/audit-log.js';
import { credentialsOf, isSecretOf, joinId, provesToken } from '../../../services/auth/credentials.js';
import type { Credentials } from '../../../services/auth/credentials.js';
import { FailedAttempts } from '../../../services/auth/failed-attempts.js';
import { HostNames } from './host-names.js';
import { NodeSecrets } from '../../../services/auth/node-secrets.js';

/** Finds out who asks, and keeps everybody out of routes for which a token has no rules. */
@Injectable()
export class TokenGuard implements CanActivate {
  private readonly failed = new FailedAttempts();
  /** Whether this node knows if tokens are required. One that was started with a secret asks a leader first. */
  private isInformed: boolean;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly access: Access,
    private readonly secrets: NodeSecrets,
    private readonly hosts: HostNames,
    private readonly audit: AuditLog,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.isInformed = secrets.authorization === null;
  }

  /** @throws Problem UNAUTHENTICATED, FORBIDDEN, TOO_MANY_REQUESTS, MISDIRECTED; ConsensusError. */
  canActivate(context: ExecutionContext): boolean | Promise<boolean> {
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    if (!this.store.rights.required) {
      this.hosts.require(request.headers);
    }
    const credentials = credentialsOf(request);
    if (credentials !== null) {
      request.identify = this.identifier(credentials);
    }
    if (this.isInformed && !this.store.rights.hasRoot) {
      return credentials === null || request.headers['idempotency-key'] === undefined || this.catchUp();
    }
    const { access = 'admin', isOpen = false } = request.routeOptions.config;
    return isOpen || (access === 'metrics' && this.settings.metricsOpen) || this.admit(request, credentials, access);
  }

  private async admit(request: FastifyRequest, credentials: Credentials | null, access: RouteAccess): Promise<boolean> {
    if (credentials !== null && access === 'member' && this.isNode(credentials)) {
      request.isMember = true;
      return true;
    }
    if (request.identify() === null) {
      await this.inform();
      if (!this.store.rights.hasRoot) {
        return true;
      }
      if (credentials !== null) {
        await this.lookAgain(request, access);
      }
    }
    this.requireAccess(request, access);
    return true;
  }

  /** Also true for the root token while the cluster has not got it yet: whoever founds the cluster looks at it. @throws Problem UNAUTHENTICATED. */
  private isNode({ id, secret }: Credentials): boolean {
    const { rootDigest } = this.secrets;
    if (id === rootTokenId && rootDigest !== null && !this.store.rights.hasRoot) {
      return isSecretOf(rootDigest, secret);
    }
    if (id !== joinId || this.secrets.isJoinSecret(secret)) {
      return id === joinId;
    }
    if (this.secrets.isRootAwaited(this.store) || this.store.rights.required) {
      throw new Problem(
        'UNAUTHENTICATED',
        'The nodes have different secrets. Start all with the same --root-token-file, or the same --join-token-file.',
      );
    }
    return false;
  }

  /** A token that this node does not know may be newer than what it has applied. */
  private async lookAgain({ headers, ip }: FastifyRequest, access: RouteAccess): Promise<void> {
    if (this.store.rights.required || access === 'rights' || access === 'self') {
      await this.askLeader(ip);
    } else if (headers['idempotency-key'] !== undefined) {
      await this.catchUp();
    }
  }

  /**
   * An earlier attempt of a write may have come by a node that knew its token. Its answer is remembered for the name of that, and a node
   * that does not know it yet would let the write take effect again.
   */
  private async catchUp(): Promise<true> {
    await this.raft.read('consistent', { timeoutMs: this.settings.requestTimeoutMs });
    return true;
  }

  private requireAccess(request: FastifyRequest, access: RouteAccess): void {
    const { method, url: target, ip } = request;
    const client = request.identify();
    const needs = access === 'token' || access === 'self' ? [] : [{ access: 'admin' } as const];
    const asking = { client, method, target, from: () => ip };
    const isAlways = access === 'rights' || access === 'self';
    const refusal = isAlways ? this.access.strictRefusal(asking, needs) : this.access.refusal(asking, needs);
    if (refusal === null) {
      return;
    }
    if (isWrite(method)) {
      const action = `${method} ${routeOf(target)}`;
      this.audit.note(asking, { action, on: {}, outcome: refusal.kind.toUpperCase() });
    }
    throw accessProblem(refusal);
  }

  /** @throws Problem TOO_MANY_REQUESTS; ConsensusError. */
  private async askLeader(address: string): Promise<void> {
    if (this.failed.note(address)) {
      throw new Problem('TOO_MANY_REQUESTS', 'Too many wrong tokens came from this address. Check the token.', {
        headers: ['retry-after', '10'],
      });
    }
    await this.catchUp();
  }

  /** Compares the secret once. What the token allows, and whether it still counts, is decided each time. */
  private identifier(credentials: Credentials): () => Client | null {
    let client: Client | null = null;
    return () => {
      const token = client === null ? this.store.rights.find(credentials.id) : undefined;
      if (token !== undefined && provesToken(credentials, token.digest)) {
        const { id, name, digest } = token;
        const actorId = id === rootTokenId && this.store.level >= credentialsLevel ? rootActorId(digest) : id;
        client = { tokenId: id, tokenName: name, digest, actorId };
      }
      return client;
    };
  }

  /** A node that was down, or has just been founded, does not know yet whether it may let somebody in without a token. */
  private async inform(): Promise<void> {
    if (this.isInformed) {
      return;
    }
    await this.catchUp();
    if (this.secrets.isRootAwaited(this.store)) {
      throw new StartingError('the new cluster has not got its root token yet');
    }
    this.isInformed = true;
  }
}
