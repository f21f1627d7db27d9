import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import type { CreatedToken, TokenInfo, TokenList } from '../../shared/protocol/tokens.js';
import { KeyValueStore, tokensMax, unbindLevel } from '../../state-machine/index.js';
import type { Binding, AuthCommand, AuthRefusal, Token } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import { BoundTokens } from '../auth/bound-tokens.js';
import { digestOf } from '../auth/credentials.js';
import type { RequestContext, Caller } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Gateway } from '../gateway/gateway.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { refuseWith } from '../gateway/refusals.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { isRevoked } from '../../shared/rules/revoked-token.js';
import { JwtVerifier } from '../jwt/jwt-verifier.js';
import { tokenInfo } from '../../shared/protocol/stored-tokens.js';
import { supersededProblem, TokenRetries } from './token-retries.js';

const idBytes = 9;
const idForm = /^[\w-]{12}$/;
const secretBytes = 32;

/** Replaces text that cannot be the id of a token. No token has it. */
const invalidId = 'invalid';

export interface NewToken extends Pick<Token, 'name' | 'rules' | 'binding'> {
  /** Null: it never expires. */
  readonly ttlMs: number | null;
}

/** Creates, changes and ends tokens. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class TokenService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly verifier: JwtVerifier,
  ) {}

  async create(
    context: RequestContext,
    { name, rules, ttlMs, binding }: NewToken,
    retries: TokenRetries | null,
  ): Promise<CreatedToken> {
    const endsMs = ttlMs === null ? null : Date.now() + ttlMs;
    const id = randomId();
    const secret = retries?.secretOf(id) ?? randomBytes(secretBytes).toString('base64url');
    const token = {
      id,
      name,
      digest: digestOf(secret),
      rules,
      endsMs,
      binding: binding && this.checkedBinding(binding),
    };
    if (retries !== null) {
      const created = await this.createOnce(context, token, retries);
      return withSecret(created, retries.secretOf(created.id));
    }
    await this.change(context, { kind: 'rights', step: 'create', token }, null);
    return withSecret(token, secret);
  }

  /** Creates a token of a backup again. Its issuer need not be configured yet. */
  async restore(context: RequestContext, token: Token, retries: TokenRetries | null): Promise<TokenInfo> {
    if (!idForm.test(token.id)) {
      throw new Problem('INVALID_PARAMETER', 'The id of a token has 12 letters, digits, hyphens or underscores.');
    }
    await this.change(context, { kind: 'rights', step: 'create', token }, retries);
    return tokenInfo(token);
  }

  async list(context: RequestContext, freshness: Freshness): Promise<TokenList> {
    await this.barrier.wait(context, freshness);
    // The token may have ended during the wait.
    this.access.requireTokenAdmin(context);
    const listed = (token: Token): TokenInfo => ({ ...tokenInfo(token), ...(isRevoked(token) && { revoked: true }) });
    return { tokens: Array.from(this.store.peek().auth.tokens.all(), listed) };
  }

  /** The caller's own token. */
  self({ client }: Caller): TokenInfo {
    const { tokens } = this.store.peek().auth;
    const token = client && tokens.find(client.tokenId);
    if (!token) {
      throw new Problem('UNAUTHENTICATED', 'The request has no token.');
    }
    const info = client.jwt === undefined ? tokenInfo(token) : { ...tokenInfo(token), identity: client.tokenName };
    return tokens.required ? info : { ...info, tokensRequired: false };
  }

  /** @returns The whole token, unless it was revoked meanwhile. */
  async changeRules(
    context: RequestContext,
    { id, rules }: Pick<Token, 'id' | 'rules'>,
    retries: TokenRetries | null,
  ): Promise<Pick<TokenInfo, 'id' | 'rules'>> {
    const isRetry = await this.isRetry(context, retries);
    await this.change(context, { kind: 'rights', step: 'change', id, rules }, retries);
    const token = this.store.peek().auth.tokens.find(id);
    if (isRetry && !isDeepStrictEqual(token?.rules, rules)) {
      throw supersededProblem();
    }
    return token === undefined ? { id, rules } : tokenInfo(token);
  }

  async revoke(context: RequestContext, id: string, retries: TokenRetries | null): Promise<void> {
    if (this.store.level < unbindLevel) {
      await this.barrier.catchUp(context.deadline);
    }
    if (this.store.level < unbindLevel && BoundTokens.of(this.store.peek().auth.tokens).hidesGroups(id)) {
      throw new Problem(
        'CONFLICT',
        `Below level ${unbindLevel}, this subject would get the permissions of its groups. Narrow its token instead, or raise the level with POST /cluster/level. To accept that, revoke it with unbind=true. Nothing was changed.`,
      );
    }
    await this.change(context, { kind: 'rights', step: 'remove', id }, retries);
  }

  /** Deletes a token even if it is the last one of its subject. Below {@link unbindLevel}, every revocation does. */
  async unbind(context: RequestContext, id: string, retries: TokenRetries | null): Promise<void> {
    await this.barrier.catchUp(context.deadline);
    await this.change(
      context,
      { kind: 'rights', step: this.store.level < unbindLevel ? 'remove' : 'unbind', id },
      retries,
    );
  }

  /** Sets whether every request needs a token. */
  async setRequired(context: RequestContext, required: boolean, retries: TokenRetries | null): Promise<void> {
    const isRetry = await this.isRetry(context, retries);
    await this.change(context, { kind: 'rights', step: 'require', required }, retries);
    if (isRetry && this.store.peek().auth.tokens.required !== required) {
      throw supersededProblem();
    }
  }

  /** The id in `ID` or `ID.SECRET`. Anything else may be a secret, which must reach neither the Raft log nor the audit log. */
  idOf(given: string): string {
    const [id = ''] = given.trim().split('.');
    return idForm.test(id) || this.store.peek().auth.tokens.find(id) !== undefined ? id : invalidId;
  }

  /** Takes the URL of an issuer for its name, unless several have that URL. */
  private checkedBinding(binding: Binding): Binding {
    const issuers = this.verifier.issuers.map(({ settings }) => settings);
    const withUrl = issuers.filter(({ url }) => url === binding.issuer);
    const issuer =
      issuers.find(({ name }) => name === binding.issuer) ?? (withUrl.length === 1 ? withUrl[0] : undefined);
    if (issuer === undefined) {
      const names = issuers.map(({ name }) => name).join(', ') || 'none';
      throw new Problem(
        'INVALID_PARAMETER',
        `The issuer must be one of this node's --jwt-issuers, which has ${names}.`,
      );
    }
    return { ...binding, issuer: issuer.name };
  }

  /** @returns `token`, or the one that an earlier attempt has created. */
  private async createOnce(context: RequestContext, token: Token, retries: TokenRetries): Promise<Token> {
    if (retries.created(this.store.peek().auth.tokens, token.name).length > 0) {
      await this.barrier.catchUp(context.deadline);
      this.access.requireTokenAdmin(context);
      const [earlier] = retries.created(this.store.peek().auth.tokens, token.name);
      if (earlier !== undefined) {
        return earlier;
      }
    }
    await this.change(context, { kind: 'rights', step: 'create', token }, retries);
    const { tokens } = this.store.peek().auth;
    const [created, another] = tokens.find(token.id) === undefined ? retries.created(tokens, token.name) : [token];
    if (created === undefined || another !== undefined) {
      throw supersededProblem();
    }
    return created;
  }

  /** Whether the change took effect before this request. Otherwise the request succeeds, even if a concurrent change follows at once. */
  private async isRetry({ client, deadline }: RequestContext, retries: TokenRetries | null): Promise<boolean> {
    if (retries === null) {
      return false;
    }
    await this.barrier.catchUp(deadline);
    return this.store.peek().rememberedResult(retries.idempotency.key, client?.tokenName ?? '') !== undefined;
  }

  private async change(context: RequestContext, command: AuthCommand, retries: TokenRetries | null): Promise<void> {
    // A new cluster gets its root token only after its level.
    await this.barrier.requireLevel(levelMin, context.deadline);
    if (!this.store.peek().auth.tokens.hasRoot) {
      throw refusal('noRoot');
    }
    const idempotency = retries?.idempotency ?? null;
    await this.gateway.propose(
      context,
      { idempotency, command },
      {
        noted: () => undefined,
        written: () => undefined,
        rightsRefused: refuseWith(({ reason }) => refusal(reason)),
      },
    );
  }
}

/** Never begins with a hyphen, which a command line would take for a flag. */
function randomId(): string {
  return randomBytes(idBytes).toString('base64url').replace(/^-/, '_');
}

function withSecret(token: Token, secret: string): CreatedToken {
  return { ...tokenInfo(token), token: token.binding === undefined ? `${token.id}.${secret}` : '' };
}

function refusal(reason: AuthRefusal): Problem {
  switch (reason) {
    case 'noRoot':
      return new Problem(
        'NO_ROOT_TOKEN',
        'Start the nodes with --root-token-file first: without a root token nobody could change permissions. Nothing was changed.',
      );
    case 'unknown':
      return new Problem('NOT_FOUND', 'No token has this id, or it is revoked. GET /token lists all.');
    case 'root':
      return new Problem('FORBIDDEN', 'The root token comes from a file: --root-token-reset replaces it.');
    case 'full':
      return new Problem(
        'INVALID_PARAMETER',
        `There are ${tokensMax} tokens. Revoke unused ones, and unbind revoked subjects.`,
      );
    case 'taken':
      return new Problem('CONFLICT', 'A token with this id exists. Nothing was changed.');
  }
}
