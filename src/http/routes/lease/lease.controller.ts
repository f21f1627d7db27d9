import { Controller, Delete, Get, Inject, Param, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import type { z } from 'zod';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { LEASES_PER_PAGE_MAX, LeaseService } from '../../../services/lease/lease.service.js';
import type { Idempotency } from '../../../state-machine/index.js';
import { ApiRequestId, JsonBody, jsonResponse, ParsedRequest, RoutePolicy } from '../../index.js';
import type { HttpResponse, ApiRequest } from '../../index.js';
import { requireEmptyBody } from '../shared/empty-body.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { parseLease, parseTtl } from '../shared/lifetime.js';
import { freshnessOf } from '../shared/read-options.js';
import { ApiGrantLease, ApiKeepAlive, ApiListLeases, ApiRevokeLease, ApiShowLease } from './lease.api-docs.js';
import { leaseBodySchema } from './lease.dto.js';

/** Leases over HTTP. */
@ApiTags('leases')
@ApiRequestId()
@Controller('lease')
export class LeaseController {
  constructor(
    private readonly leases: LeaseService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiGrantLease()
  @Post()
  @RoutePolicy({ access: 'token' })
  async grantLease(
    @JsonBody(leaseBodySchema, 'such as {"ttl": "30s"}') { ttl }: z.infer<typeof leaseBodySchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    return jsonResponse(await this.leases.grant(request, parseTtl(ttl), this.idempotencyOf(request, '/lease')));
  }

  @ApiListLeases()
  @Get()
  @RoutePolicy({ access: 'token' })
  async listLeases(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const after = request.query.text('after');
    const limit = request.query.integer('limit', { min: 1, max: LEASES_PER_PAGE_MAX }) ?? undefined;
    return jsonResponse(
      await this.leases.list(request, after === null ? null : parseLease(after), freshnessOf(request.query), limit),
    );
  }

  @ApiKeepAlive()
  @Post(':id/keepalive')
  @RoutePolicy({ access: 'token', clientLimit: 'none' })
  async keepAlive(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const lease = parseLease(id);
    requireEmptyBody(request.body, 'A keepalive has no body: a lease keeps its ttl.');
    return jsonResponse(await this.leases.keepAlive(request, lease));
  }

  @ApiShowLease()
  @Get(':id')
  @RoutePolicy({ access: 'token', clientLimit: 'reserve' })
  async showLease(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse(await this.leases.get(request, parseLease(id), freshnessOf(request.query)));
  }

  @ApiRevokeLease()
  @Delete(':id')
  @RoutePolicy({ access: 'token', clientLimit: 'none' })
  async revokeLease(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const lease = parseLease(id);
    return jsonResponse(await this.leases.revoke(request, lease, this.idempotencyOf(request, `/lease/${lease}`)));
  }

  private idempotencyOf(request: ApiRequest, resource: string): Idempotency | null {
    return idempotencyOf(request, { resource, retentionMs: this.settings.idempotencyRetentionMs });
  }
}
