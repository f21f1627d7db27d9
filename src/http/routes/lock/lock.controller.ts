import { Controller, Delete, Get, Inject, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { holderJson } from '../../../services/lock/holder-json.js';
import { LockListService } from '../../../services/lock/lock-list.service.js';
import { LockService } from '../../../services/lock/lock.service.js';
import type { Idempotency } from '../../../state-machine/index.js';
import {
  HttpResponse,
  ApiRequestId,
  joinIfCapacity,
  jsonResponse,
  ParsedRequest,
  Problem,
  RoutePolicy,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { ClusterIdentity } from '../shared/cluster-identity.js';
import { contentHeaders } from '../shared/content-headers.js';
import { checkedLockName } from '../shared/fence.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { freshnessOf } from '../shared/read-options.js';
import { lockBodyOf } from './lock-body.js';
import { queueJson } from './lock-json.js';
import { ApiAcquireLock, ApiReleaseLock, ApiShowLock } from './lock.api-docs.js';

/** A larger body would hold its part of `http-request-bytes-max` for the whole wait. Only padding makes one that long. */
const WAITING_BODY_BYTES_MAX = 16 * 1024;

/** Locks over HTTP. */
@ApiTags('locks')
@ApiRequestId()
@Controller('lock')
export class LockController {
  constructor(
    private readonly locks: LockService,
    private readonly listing: LockListService,
    private readonly cluster: ClusterIdentity,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiAcquireLock()
  @Post('*')
  @RoutePolicy({ access: 'token', clientLimit: 'service' })
  async acquireLock(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const name = checkedLockName(request.rest);
    const body = lockBodyOf(request.body);
    const waitMs = request.query.waitMs() ?? 0;
    if (waitMs > 0 && request.body.length > WAITING_BODY_BYTES_MAX) {
      throw new Problem(
        'BODY_TOO_LARGE',
        `With wait, the body must not exceed ${WAITING_BODY_BYTES_MAX} bytes. Remove its whitespace.`,
      );
    }
    const isLast = isLastAttempt(request, waitMs);
    const idempotency = this.idempotencyOf(request, name);
    const lock = await this.locks.acquire(request, { ...body, name, waitMs, isLast, idempotency });
    return new HttpResponse(200, [...contentHeaders, ...this.cluster.headers()], `${JSON.stringify(lock)}\n`);
  }

  @ApiShowLock()
  @Get('*')
  @RoutePolicy({ access: 'token', clientLimit: 'none' })
  async showLock(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const name = checkedLockName(request.rest);
    const freshness = freshnessOf(request.query);
    if (request.query.flag('waiters')) {
      return this.listing.withQueue(
        request,
        name,
        freshness,
        (lock) => new HttpResponse(200, contentHeaders, joinIfCapacity(request.socket, queueJson(lock))),
      );
    }
    const holder = await this.locks.holder(request, name, freshness);
    return new HttpResponse(200, contentHeaders, `${holderJson(holder.name, holder)}\n`);
  }

  @ApiReleaseLock()
  @Delete('*')
  @RoutePolicy({ access: 'token', clientLimit: 'none' })
  async releaseLock(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const lock = checkedLockName(request.rest);
    const fence = request.query.revision('fence');
    if (fence === null) {
      throw new Problem('INVALID_PARAMETER', 'Specify the fence that was returned with the lock.');
    }
    this.cluster.checkFence(request);
    return jsonResponse(await this.locks.release(request, { lock, fence }, this.idempotencyOf(request, lock)));
  }

  private idempotencyOf(request: ApiRequest, name: string): Idempotency | null {
    return idempotencyOf(request, { resource: `/lock/${name}`, retentionMs: this.settings.idempotencyRetentionMs });
  }
}

/** @throws Problem INVALID_PARAMETER. */
function isLastAttempt({ headers }: ApiRequest, waitMs: number): boolean {
  const value = String(headers['raftdb-last-attempt'] ?? 'false').toLowerCase();
  if (value !== 'false' && (value !== 'true' || waitMs > 0)) {
    throw new Problem('INVALID_PARAMETER', 'Raftdb-Last-Attempt is true or false. Send a last attempt without wait.');
  }
  return value === 'true';
}
