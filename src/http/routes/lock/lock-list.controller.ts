import { Controller, Get } from '@nestjs/common';
import { ApiOperation, ApiTags } from '@nestjs/swagger';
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
import type { ApiRequest } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';
import { freshnessOf, LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX, listOptions } from '../shared/read-options.js';
import { pageJson } from './lock-json.js';
import { lockPageSchema } from './lock.dto.js';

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
