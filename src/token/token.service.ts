import { randomBytes } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { ClientCommands, refuseWith } from '../auth/client-commands.js';
import { digestOf, sessionCookie } from '../auth/credentials.js';
import { Answer, jsonAnswer, LeaderRouting, LevelGate, Problem, readJsonBody } from '../http/index.js';
import type { ApiRequest } from '../http/index.js';
import { parseTtl } from '../key/lifetime.js';
import { KeyValueStore, rightsLevel, tokensMax } from '../state-machine/index.js';
import type { RightsCommand, RightsRefusal, Token } from '../state-machine/index.js';
import { changedTokenSchema, newTokenSchema, requiredSchema } from './token.dto.js';

const idBytes = 9;
const secretBytes = 32;

/** Creates, changes and ends tokens. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class TokenService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly levelGate: LevelGate,
    private readonly commands: ClientCommands,
  ) {}

  async create(request: ApiRequest): Promise<Answer> {
    const hint = 'with name, rules and optionally ttl';
    const { name, rules, ttl } = readJsonBody(request.body, { schema: newTokenSchema, hint });
    const endsMs = ttl === undefined ? null : Date.now() + parseTtl(ttl);
    const secret = randomBytes(secretBytes).toString('base64url');
    const token = { id: randomBytes(idBytes).toString('base64url'), name, digest: digestOf(secret), rules, endsMs };
    await this.change(request, { kind: 'rights', step: 'create', token });
    return jsonAnswer({ ...shown(token), token: `${token.id}.${secret}` });
  }

  async list(request: ApiRequest): Promise<Answer> {
    await this.routing.startReadHere(request, this.routing.deadlineOf(request));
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

  async changeRules(id: string, request: ApiRequest): Promise<Answer> {
    const { rules } = readJsonBody(request.body, { schema: changedTokenSchema, hint: 'with rules' });
    await this.change(request, { kind: 'rights', step: 'change', id, rules });
    const token = this.store.rights.find(id);
    return jsonAnswer(token === undefined ? { id, rules } : shown(token));
  }

  async remove(id: string, request: ApiRequest): Promise<Answer> {
    await this.change(request, { kind: 'rights', step: 'remove', id });
    return jsonAnswer({ id });
  }

  async require(request: ApiRequest): Promise<Answer> {
    const { required } = readJsonBody(request.body, { schema: requiredSchema, hint: 'with required' });
    await this.change(request, { kind: 'rights', step: 'require', required });
    return jsonAnswer({ required });
  }

  /** Puts the token of the request into a cookie, for browsers. */
  openSession({ headers, scheme }: ApiRequest): Answer {
    const value = headers.authorization?.trim().replace(/^bearer +/i, '') ?? '';
    return new Answer(204, ['set-cookie', cookie(value, scheme)], null);
  }

  closeSession({ scheme }: ApiRequest): Answer {
    return new Answer(204, ['set-cookie', `${cookie('', scheme)}; Max-Age=0`], null);
  }

  private async change(request: ApiRequest, command: RightsCommand): Promise<void> {
    const deadline = this.routing.deadlineOf(request);
    await this.levelGate.require(rightsLevel, deadline);
    if (!this.store.rights.hasRoot) {
      throw refusal('noRoot');
    }
    await this.commands.propose(request, { idempotency: null, command }, deadline, {
      noted: () => undefined,
      rightsRefused: refuseWith(({ reason }) => refusal(reason)),
    });
  }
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
