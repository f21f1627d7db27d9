import { Controller, Delete, Get, HttpCode, Param, Patch, Post, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { ApiRequestId, ParsedRequest, Traits } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import { RightsService } from './rights.service.js';
import { ApiRightsChange, ApiRightsView, ApiSession, ApiTokenId } from './token.api-docs.js';
import {
  changedTokenSchema,
  createdTokenSchema,
  newTokenSchema,
  requiredSchema,
  rightsSchema,
  tokenSchema,
  tokensSchema,
  visitorsSchema,
} from './token.dto.js';
import { TokenService } from '../../../services/token/token.service.js';

/** Tokens and rights over HTTP. */
@ApiTags('tokens')
@ApiRequestId()
@Controller()
export class TokenController {
  constructor(
    private readonly tokens: TokenService,
    private readonly rights: RightsService,
  ) {}

  @ApiRightsChange(
    {
      summary: 'Create a token',
      description:
        'The response contains its secret, which is not stored. Without an Idempotency-Key a repeated request creates another token.',
      answer: createdTokenSchema,
    },
    newTokenSchema,
  )
  @Post('token')
  @Traits({ access: 'rights' })
  createToken(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.tokens.create(request);
  }

  @ApiRightsView({ summary: 'List tokens', answer: tokensSchema }, true)
  @Get('token')
  @Traits({ access: 'rights' })
  listTokens(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.tokens.list(request);
  }

  @ApiRightsView({ summary: 'Show the token of this request', answer: tokenSchema })
  @Get('token/self')
  @Traits({ access: 'self' })
  showOwnToken(@ParsedRequest() request: ApiRequest): Answer {
    return this.tokens.self(request);
  }

  @ApiRightsChange(
    {
      summary: 'Change what a token allows',
      description: 'It ends watches that it no longer allows.',
      answer: tokenSchema,
    },
    changedTokenSchema,
  )
  @ApiTokenId()
  @Patch('token/:id')
  @Traits({ access: 'rights' })
  changeToken(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.tokens.changeRules(id, request);
  }

  @ApiRightsChange({ summary: 'Revoke a token', answer: z.object({ id: z.string() }) })
  @ApiTokenId()
  @Delete('token/:id')
  @Traits({ access: 'rights' })
  revokeToken(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.tokens.remove(id, request);
  }

  @ApiRightsView({
    summary: 'Show whether tokens are required',
    description: 'And who would be refused if they were, at each node.',
    answer: rightsSchema,
  })
  @Get('rights')
  @Traits({ access: 'rights' })
  showRights(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.rights.show(request);
  }

  @ApiRightsChange({ summary: 'Require tokens, or let everybody in again', answer: requiredSchema }, requiredSchema)
  @Put('rights')
  @Traits({ access: 'rights' })
  requireTokens(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.tokens.require(request);
  }

  @ApiRightsView({ summary: 'Show who would be refused by this node', answer: visitorsSchema })
  @Get('rights/visitors')
  @Traits({ access: 'rights' })
  showVisitors(@ParsedRequest() _request: ApiRequest): Answer {
    return this.rights.showVisitors();
  }

  @ApiSession(
    'Log a browser in',
    'Sets a read-only session cookie, which is valid as long as the token of this request. An `EventSource` sends no headers.',
  )
  @Post('session')
  @HttpCode(204)
  @Traits({ access: 'self' })
  openSession(@ParsedRequest() request: ApiRequest): Answer {
    return this.tokens.openSession(request);
  }

  @ApiSession('Log a browser out', 'Deletes the cookie.')
  @Delete('session')
  @HttpCode(204)
  @Traits({ isOpen: true })
  closeSession(@ParsedRequest() request: ApiRequest): Answer {
    return this.tokens.closeSession(request);
  }
}
