import { Controller, Delete, Get, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { ApiRequestId, ParsedRequest, Traits } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import { ApiAcquireLock, ApiReleaseLock, ApiShowLock } from './lock.api-docs.js';
import { LockService } from '../../../services/lock/lock.service.js';

/** Locks over HTTP. */
@ApiTags('locks')
@ApiRequestId()
@Controller('lock')
export class LockController {
  constructor(private readonly locks: LockService) {}

  @ApiAcquireLock()
  @Post('*')
  @Traits({ access: 'token' })
  acquireLock(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.locks.acquire(request);
  }

  @ApiShowLock()
  @Get('*')
  @Traits({ access: 'token' })
  showLock(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.locks.show(request);
  }

  @ApiReleaseLock()
  @Delete('*')
  @Traits({ access: 'token' })
  releaseLock(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.locks.release(request);
  }
}
