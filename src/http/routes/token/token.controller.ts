import { Controller, Delete, Get, HttpCode, Inject, Param, Patch, Post, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import type { z } from 'zod';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { unauthorizedClientsSchema } from '../../../cluster/dto/unauthorized-clients.dto.js';
import { AuthStatusService } from '../../../cluster/status/auth-status.service.js';
import { digestOf, sessionSecretOf } from '../../../services/auth/credentials.js';
import { jwtSessionSecret } from '../../../services/auth/identify-client.js';
import { TokenRetries } from '../../../services/token/token-retries.js';
import { TokenService } from '../../../services/token/token.service.js';
import { retriesOf } from './retries.js';
import {
  HttpResponse,
  ApiOption,
  ApiRequestId,
  jsonResponse,
  ParsedRequest,
  JsonBody,
  RoutePolicy,
  credentialsOf,
  sessionCookie,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { parseTtl } from '../shared/lifetime.js';
import { freshnessOf } from '../shared/read-options.js';
import { ApiAuthChange, ApiAuthView, ApiSession, ApiTokenId } from './token.api-docs.js';
import {
  changedTokenSchema,
  createdTokenSchema,
  newTokenSchema,
  requiredSchema,
  restoredTokenSchema,
  revokedTokenSchema,
  authStatusSchema,
  tokenSchema,
  tokensSchema,
} from './token.dto.js';

/** Tokens and their permissions. */
@ApiTags('tokens')
@ApiRequestId()
@Controller()
export class TokenController {
  constructor(
    private readonly tokens: TokenService,
    private readonly authStatus: AuthStatusService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiAuthChange(
    {
      summary: 'Create a token',
      description:
        'The response contains its secret, which is not stored. A token with a `binding` has none. Without an Idempotency-Key a repeated request creates another token.',
      response: createdTokenSchema,
    },
    newTokenSchema,
  )
  @Post('token')
  @RoutePolicy({ access: 'tokenAdmin' })
  async createToken(
    @JsonBody(newTokenSchema, 'with name, rules and optionally ttl and binding') body: z.infer<typeof newTokenSchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    const { name, rules, ttl, binding } = body;
    const token = { name, rules, binding, ttlMs: ttl === undefined ? null : parseTtl(ttl) };
    return jsonResponse(await this.tokens.create(request, token, this.retriesOf(request, '/token')));
  }

  @ApiAuthView({ summary: 'List tokens', response: tokensSchema }, true)
  @Get('token')
  @RoutePolicy({ access: 'tokenAdmin' })
  async listTokens(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse(await this.tokens.list(request, freshnessOf(request.query)));
  }

  @ApiAuthView({ summary: 'Show the token of this request', response: tokenSchema })
  @Get('token/self')
  @RoutePolicy({ access: 'self' })
  showOwnToken(@ParsedRequest() request: ApiRequest): HttpResponse {
    return jsonResponse(this.tokens.self(request));
  }

  @ApiAuthChange(
    {
      summary: 'Change the permissions of a token',
      description: 'Closes the watches that the token no longer permits.',
      response: tokenSchema,
    },
    changedTokenSchema,
  )
  @ApiTokenId()
  @Patch('token/:id')
  @RoutePolicy({ access: 'tokenAdmin' })
  async changeToken(
    @Param('id') given: string,
    @JsonBody(changedTokenSchema, 'with rules') { rules }: z.infer<typeof changedTokenSchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    const id = this.tokens.idOf(given);
    return jsonResponse(await this.tokens.changeRules(request, { id, rules }, this.retriesOf(request, `/token/${id}`)));
  }

  @ApiAuthChange(
    {
      summary: 'Restore a token',
      description: 'Creates a token of a backup again, so that its secret works. It never replaces a token.',
      response: tokenSchema,
      problems: ['CONFLICT'],
    },
    restoredTokenSchema,
  )
  @ApiTokenId()
  @Put('token/:id')
  @RoutePolicy({ access: 'tokenAdmin' })
  async restoreToken(
    @Param('id') id: string,
    @JsonBody(restoredTokenSchema, 'with name, rules, ends, digest and optionally binding')
    body: z.infer<typeof restoredTokenSchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    const { ends, ...given } = body;
    const token = { ...given, id, endsMs: ends === null ? null : Date.parse(ends) };
    return jsonResponse(await this.tokens.restore(request, token, this.retriesOf(request, `/token/${id}`)));
  }

  @ApiAuthChange({
    summary: 'Revoke a token',
    description:
      'The last token of a subject stays in the list as revoked, so that the subject does not get the token of a group.',
    response: revokedTokenSchema,
    problems: ['CONFLICT'],
  })
  @ApiOption('unbind', 'Also remove the binding of a subject, after which its groups apply.')
  @ApiTokenId()
  @Delete('token/:id')
  @RoutePolicy({ access: 'tokenAdmin' })
  async revokeToken(@Param('id') given: string, @ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const id = this.tokens.idOf(given);
    const retries = this.retriesOf(request, `/token/${id}`);
    await (request.query.flag('unbind')
      ? this.tokens.unbind(request, id, retries)
      : this.tokens.revoke(request, id, retries));
    return jsonResponse({ id });
  }

  @ApiAuthView({
    summary: 'Show whether tokens are required',
    description: 'Also lists, for each node, the clients that would be rejected if they were.',
    response: authStatusSchema,
  })
  @Get('rights')
  @RoutePolicy({ access: 'tokenAdmin' })
  async showRights(@ParsedRequest() { headers }: ApiRequest): Promise<HttpResponse> {
    return jsonResponse(await this.authStatus.status(headers.authorization));
  }

  @ApiAuthChange({ summary: 'Enable or disable authentication', response: requiredSchema }, requiredSchema)
  @Put('rights')
  @RoutePolicy({ access: 'tokenAdmin' })
  async requireTokens(
    @JsonBody(requiredSchema, 'with required') { required }: z.infer<typeof requiredSchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    await this.tokens.setRequired(request, required, this.retriesOf(request, '/rights'));
    return jsonResponse({ required });
  }

  @ApiAuthView({ summary: 'List the unauthorized clients of this node', response: unauthorizedClientsSchema })
  @Get('rights/visitors')
  @RoutePolicy({ access: 'tokenAdmin' })
  showVisitors(@ParsedRequest() _request: ApiRequest): HttpResponse {
    return jsonResponse(this.authStatus.localClients());
  }

  @ApiSession(
    'Start a browser session',
    'Sets a read-only session cookie, which is valid as long as the token of this request. Use it for an `EventSource`, which cannot send headers.',
  )
  @Post('session')
  @HttpCode(204)
  @RoutePolicy({ access: 'self' })
  openSession(@ParsedRequest() request: ApiRequest): HttpResponse {
    return new HttpResponse(204, ['set-cookie', cookie(sessionOf(request), request.scheme)], null);
  }

  @ApiSession('End a browser session', 'Deletes the session cookie.', { isPublic: true })
  @Delete('session')
  @HttpCode(204)
  @RoutePolicy({ isPublic: true })
  closeSession(@ParsedRequest() request: ApiRequest): HttpResponse {
    return new HttpResponse(204, ['set-cookie', `${cookie('', request.scheme)}; Max-Age=0`], null);
  }

  private retriesOf(request: ApiRequest, resource: string): TokenRetries | null {
    return retriesOf(request, resource, this.settings.idempotencyRetentionMs);
  }
}

function sessionOf(request: ApiRequest): string {
  const { client } = request;
  if (client?.jwt !== undefined) {
    return `${client.tokenId}.${jwtSessionSecret(client)}`;
  }
  const token = credentialsOf(request);
  return token === null ? '' : `${encodeURIComponent(token.id)}.${sessionSecretOf(digestOf(token.secret))}`;
}

function cookie(value: string, scheme: ApiRequest['scheme']): string {
  return `${sessionCookie}=${value}; Path=/; HttpOnly; SameSite=Strict${scheme === 'https' ? '; Secure' : ''}`;
}
