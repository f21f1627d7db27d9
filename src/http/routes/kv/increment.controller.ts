import { Controller, Inject, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { KeyService } from '../../../services/kv/key.service.js';
import { ApiRequestId, jsonResponse, LeaderRouting, ParsedRequest, RoutePolicy } from '../../index.js';
import type { ApiRequest, HttpResponse } from '../../index.js';
import { ClusterIdentity } from '../shared/cluster-identity.js';
import { requireEmptyBody } from '../shared/empty-body.js';
import { fenceOf } from '../shared/fence.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { lifetimeOf } from '../shared/lifetime.js';
import { checkedKey } from '../shared/read-options.js';
import { refuseCondition } from './conditions.js';
import { amountsOf } from './increment-amounts.js';
import { ApiIncrement } from './increment.api-docs.js';

/** Counters over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('increment')
export class IncrementController {
  constructor(
    private readonly keys: KeyService,
    private readonly routing: LeaderRouting,
    private readonly cluster: ClusterIdentity,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiIncrement()
  @Post('*')
  @RoutePolicy({ access: 'token', isWrite: true })
  incrementKey(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    refuseCondition(request, 'use the bounds min and max, or a transaction');
    // Ignoring an amount in the body would add 1 instead.
    requireEmptyBody(request.body, 'An increment has no body. Pass its parameters in the query, as in ?by=5.');
    const key = checkedKey(request.rest);
    const increment = { key, ...amountsOf((name) => request.query.text(name)), lifetime: lifetimeOf(request) };
    const write = { resource: `/increment/${key}`, retentionMs: this.settings.idempotencyRetentionMs };
    const options = { idempotency: idempotencyOf(request, write), fence: fenceOf(request) };
    this.cluster.checkFence(request);
    return this.routing.serve(request, async () =>
      jsonResponse(await this.keys.increment(request, increment, options)),
    );
  }
}
