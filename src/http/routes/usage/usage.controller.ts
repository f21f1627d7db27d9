import { Controller, Delete, Get, Inject, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import type { z } from 'zod';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { LimitService } from '../../../services/quota/limit.service.js';
import { UsageService } from '../../../services/quota/usage.service.js';
import type { Idempotency } from '../../../state-machine/index.js';
import { ApiRequestId, JsonBody, jsonResponse, ParsedRequest, Problem, RoutePolicy } from '../../index.js';
import type { ApiRequest, HttpResponse } from '../../index.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { checkedPrefix, freshnessOf, listOptions } from '../shared/read-options.js';
import { ApiDeleteLimit, ApiGetUsage, ApiListLimits, ApiPutLimit, limitBodySchema } from './usage.api-docs.js';

/** The usage and the limits of prefixes over HTTP. */
@ApiTags('usage')
@ApiRequestId()
@Controller()
export class UsageController {
  constructor(
    private readonly usage: UsageService,
    private readonly limits: LimitService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiGetUsage()
  @Get('usage')
  @RoutePolicy({ access: 'token' })
  async getUsage(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { prefix, delimiter, limit } = listOptions(request.query);
    const options = { prefix, delimiter: delimiter || '/', limit };
    return jsonResponse(await this.usage.report(request, options, freshnessOf(request.query)));
  }

  @ApiListLimits()
  @Get('limit')
  @RoutePolicy({ access: 'token' })
  async listLimits(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse(await this.limits.list(request, freshnessOf(request.query)));
  }

  @ApiPutLimit()
  @Put('limit')
  async putLimit(
    @JsonBody(limitBodySchema, 'with maxBytes, maxKeys or both') body: z.infer<typeof limitBodySchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    const { maxBytes = null, maxKeys = null, managed = false } = body;
    if (maxBytes === null && maxKeys === null) {
      throw new Problem('INVALID_PARAMETER', 'Specify maxBytes, maxKeys or both. DELETE removes a limit.');
    }
    const limit = { prefix: prefixOf(request), maxBytes, maxKeys, managed };
    return jsonResponse(await this.limits.set(request, limit, this.idempotencyOf(request)));
  }

  @ApiDeleteLimit()
  @Delete('limit')
  async deleteLimit(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse({ deleted: await this.limits.remove(request, prefixOf(request), this.idempotencyOf(request)) });
  }

  private idempotencyOf(request: ApiRequest): Idempotency | null {
    return idempotencyOf(request, { resource: '/limit', retentionMs: this.settings.idempotencyRetentionMs });
  }
}

/** An empty prefix, as from a variable that is not set, would limit every application. */
function prefixOf({ query }: ApiRequest): string {
  const prefix = query.text('prefix') ?? '';
  if (prefix === '') {
    throw new Problem('INVALID_PARAMETER', 'Specify a prefix that is not empty. The quota limits the whole store.');
  }
  return checkedPrefix(prefix);
}
