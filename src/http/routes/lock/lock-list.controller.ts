import { Controller, Get } from '@nestjs/common';
import { ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import type { LockPage } from '../../../shared/protocol/answers.js';
import { LockListService } from '../../../services/lock/lock-list.service.js';
import {
  HttpResponse,
  ApiJsonResponse,
  ApiOption,
  ApiProblems,
  ApiReadLevel,
  ApiRequestId,
  joinIfCapacity,
  ParsedRequest,
  RoutePolicy,
  waitingProblems,
} from '../../index.js';
import type { ApiRequest, BodyText } from '../../index.js';
import { holderSchema, revision } from '../shared/common.dto.js';
import { contentHeaders } from '../shared/content-headers.js';
import { freshnessOf, LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX, listOptions } from '../shared/read-options.js';

const lockStatusSchema = z
  .object({
    ...holderSchema.shape,
    lease: z.string().meta({ description: "The holder's lease." }),
    ttlMs: z.int(),
    remainingMs: z.int().meta({ description: 'Time until the lease expires unless it is renewed.' }),
    heldMs: z.int().nullable().meta({ description: 'Time since the lock was acquired. Null if unknown.' }),
    token: z.string().nullable().meta({ description: 'Name of the token that owns the lease, if any.' }),
    waiters: z.int().min(0).meta({ description: 'Number of requests that wait for the lock, on all nodes.' }),
  })
  .meta({ id: 'LockStatus' });

const lockPageSchema = z
  .object({
    locks: z.array(lockStatusSchema),
    next: z.string().nullable().meta({ description: 'Pass it as `after` for the next page. Null on the last page.' }),
    revision,
  })
  .meta({ id: 'LockPage' });

/** The list of locks over HTTP. */
@ApiTags('locks')
@ApiRequestId()
@Controller('lock')
export class LockListController {
  constructor(private readonly locks: LockListService) {}

  @ApiOperation({
    summary: 'List locks',
    description: 'Returns a page of the held locks, in byte order of their names.',
  })
  @ApiOption(
    'prefix',
    'Only locks with this prefix, which the token must be able to read. `a/` includes the lock `a`.',
    { type: 'string' },
  )
  @ApiOption('after', 'Only locks after this one.', { type: 'string' })
  @ApiOption('limit', `Maximum number of locks per page. Default: ${LIST_LIMIT_DEFAULT}.`, {
    type: 'integer',
    minimum: 1,
    maximum: LIST_LIMIT_MAX,
  })
  @ApiReadLevel()
  @ApiJsonResponse('A page of locks.', lockPageSchema)
  @ApiProblems([...waitingProblems, 'INVALID_KEY', 'INVALID_LEVEL', 'TIMEOUT'])
  @Get()
  @RoutePolicy({ access: 'token' })
  listLocks(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { query, socket } = request;
    return this.locks.list(
      request,
      listOptions(query),
      freshnessOf(query),
      (page) => new HttpResponse(200, contentHeaders, joinIfCapacity(socket, pageJson(page))),
    );
  }
}

/** Each value keeps the text that was written. */
function pageJson(page: LockPage<Uint8Array>): BodyText[] {
  const locks = page.locks.flatMap(({ value, ...fields }, index) => [
    `${index === 0 ? '' : ','}${JSON.stringify(fields).slice(0, -1)},"value":`,
    value,
    '}',
  ]);
  return ['{"locks":[', ...locks, `],"next":${JSON.stringify(page.next)},"revision":${page.revision}}\n`];
}
