import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { Inject, Injectable } from '@nestjs/common';
import { Access, accessProblem } from '../auth/access.js';
import { ClientCommands, refuseWith } from '../gateway/gateway.js';
import { credentialsOf, digestOf, sessionCookie, sessionSecretOf } from '../auth/credentials.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Answer, jsonAnswer, LeaderRouting, LevelGate, Problem, readJsonBody, SETTINGS } from '../../http/index.js';
import type { ApiRequest, Settings } from '../../http/index.js';
import { parseTtl } from '../../http/routes/shared/lifetime.js';
import { credentialsLevel, KeyValueStore, rightsLevel, tokensMax } from '../../state-machine/index.js';
import type { RightsCommand, RightsRefusal, Token } from '../../state-machine/index.js';
import { supersededProblem, TokenRetries } from './token-retries.js';
import { changedTokenSchema, newTokenSchema, requiredSchema } from '../../http/routes/token/token.dto.js';

const idBytes = 9;
const idForm = /^[\w-]{12}$/;
const secretBytes = 32;

/** Replaces text that cannot be the id of a token. No token has it. */
const invalidId = 'invalid';

/** Creates, changes and ends tokens. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class TokenService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly levelGate: LevelGate,
    private readonly commands: ClientCommands,
    private readonly access: Access,
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  async create(request: ApiRequest): Promise<Answer> {
    const hint = 'with name, rules and optionally ttl';
    const { name, rules, ttl } = readJsonBody(request.body, { schema: newTokenSchema, hint });
    const endsMs = ttl === undefined ? null : Date.now() + parseTtl(ttl);
    const retries = this.retriesOf(request, '/token');
    const id = randomBytes(idBytes).toString('base64url');
    const secret = retries?.secretOf(id) ?? randomBytes(secretBytes).toString('base64url');
    const token = { id, name, digest: digestOf(secret), rules, endsMs };
    if (retries !== null) {
      const created = await this.createOnce(request, token, retries);
      return createdAnswer(created, retries.secretOf(created.id));
    }
    await this.change(request, { kind: 'rights', step: 'create', token }, null);
    return createdAnswer(token, secret);
  }

  async list(request: ApiRequest): Promise<Answer> {
    await this.routing.startReadHere(request, this.routing.deadlineOf(request));
    this.requireAdmin(request);
    return jsonAnswer({ tokens: [...this.store.rights.tokens()].map(shown) });
  }

  /** The token of the request itself. */
  self({ client }: ApiRequest): Answer {
    const token = client && this.store.rights.find(client.tokenId);
    if (!token) {
      throw new Problem('UNAUTHENTICATED', 'The request has no token.');
    }
    return jsonAnswer(shown(token));
  }

  async changeRules(given: string, request: ApiRequest): Promise<Answer> {
    const { rules } = readJsonBody(request.body, { schema: changedTokenSchema, hint: 'with rules' });
    const id = this.idOf(given);
    const retries = this.retriesOf(request, `/token/${id}`);
    await this.change(request, { kind: 'rights', step: 'change', id, rules }, retries);
    const token = this.store.rights.find(id);
    if (retries !== null && !isDeepStrictEqual(token?.rules, rules)) {
      throw supersededProblem();
    }
    return jsonAnswer(token === undefined ? { id, rules } : shown(token));
  }

  async remove(given: string, request: ApiRequest): Promise<Answer> {
    const id = this.idOf(given);
    await this.change(request, { kind: 'rights', step: 'remove', id }, this.retriesOf(request, `/token/${id}`));
    return jsonAnswer({ id });
  }

  async require(request: ApiRequest): Promise<Answer> {
    const { required } = readJsonBody(request.body, { schema: requiredSchema, hint: 'with required' });
    const retries = this.retriesOf(request, '/rights');
    await this.change(request, { kind: 'rights', step: 'require', required }, retries);
    if (retries !== null && this.store.rights.required !== required) {
      throw supersededProblem();
    }
    return jsonAnswer({ required });
  }

  /** Sets a cookie that lets a browser read what the token of the request may read. */
  openSession(request: ApiRequest): Answer {
    const token = credentialsOf(request);
    const value = token === null ? '' : `${encodeURIComponent(token.id)}.${sessionSecretOf(digestOf(token.secret))}`;
    return new Answer(204, ['set-cookie', cookie(value, request.scheme)], null);
  }

  closeSession({ scheme }: ApiRequest): Answer {
    return new Answer(204, ['set-cookie', `${cookie('', scheme)}; Max-Age=0`], null);
  }

  /** @returns `token`, or the one that an earlier attempt has created. */
  private async createOnce(request: ApiRequest, token: Token, retries: TokenRetries): Promise<Token> {
    // An attempt below `credentialsLevel` left no remembered result. A node at that level has applied all such attempts.
    if (this.store.level < credentialsLevel || retries.created(this.store.rights, token.name).length > 0) {
      await this.raft.read('consistent', this.routing.deadlineOf(request));
      this.requireAdmin(request);
      const [earlier] = retries.created(this.store.rights, token.name);
      if (earlier !== undefined) {
        return earlier;
      }
    }
    await this.change(request, { kind: 'rights', step: 'create', token }, retries);
    const { rights } = this.store;
    const [created, another] = rights.find(token.id) === undefined ? retries.created(rights, token.name) : [token];
    if (created === undefined || another !== undefined) {
      throw supersededProblem();
    }
    return created;
  }

  /** The id in `ID` or `ID.SECRET`. Anything else may be a secret, which must reach neither the Raft log nor the audit log. */
  private idOf(given: string): string {
    const [id = ''] = given.trim().split('.');
    return idForm.test(id) || this.store.rights.find(id) !== undefined ? id : invalidId;
  }

  private retriesOf(request: ApiRequest, resource: string): TokenRetries | null {
    return TokenRetries.of(request, resource, this.settings.idempotencyRetentionMs);
  }

  /** Repeats the check of the guard after a wait, in which the token may have ended. */
  private requireAdmin(request: ApiRequest): void {
    const refused = this.store.rights.hasRoot ? this.access.strictRefusal(request, [{ access: 'admin' }]) : null;
    if (refused !== null) {
      throw accessProblem(refused);
    }
  }

  private async change(request: ApiRequest, command: RightsCommand, retries: TokenRetries | null): Promise<void> {
    const deadline = this.routing.deadlineOf(request);
    await this.levelGate.require(rightsLevel, deadline);
    if (!this.store.rights.hasRoot) {
      throw refusal('noRoot');
    }
    const idempotency = retries?.idempotency ?? null;
    await this.commands.propose(request, { idempotency, command }, deadline, {
      noted: () => undefined,
      written: () => undefined,
      rightsRefused: refuseWith(({ reason }) => refusal(reason)),
    });
  }
}

function createdAnswer(token: Token, secret: string): Answer {
  return jsonAnswer({ ...shown(token), token: `${token.id}.${secret}` });
}

function shown({ id, name, rules, endsMs }: Token): object {
  return { id, name, rules, ends: endsMs === null ? null : new Date(endsMs).toISOString() };
}

function cookie(value: string, scheme: ApiRequest['scheme']): string {
  return `${sessionCookie}=${value}; Path=/; HttpOnly; SameSite=Strict${scheme === 'https' ? '; Secure' : ''}`;
}

function refusal(reason: RightsRefusal): Problem {
  switch (reason) {
    case 'noRoot':
      return new Problem(
        'NO_ROOT_TOKEN',
        'Start the nodes with --root-token-file first: without a root token nobody could change rights. Nothing was changed.',
      );
    case 'unknown':
      return new Problem('NOT_FOUND', 'No token has this id. GET /token lists all.');
    case 'root':
      return new Problem('FORBIDDEN', 'The root token comes from a file: --root-token-reset replaces it.');
    case 'full':
      return new Problem('INVALID_PARAMETER', `There are ${tokensMax} tokens. Delete those that nobody uses.`);
    case 'taken':
      return new Problem('INTERNAL', 'The new id was in use. Try again.');
  }
}
