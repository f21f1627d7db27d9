import { Controller, Get } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { ApiRequestId, ParsedRequest, Traits } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import { ApiWatch } from './watch.api-docs.js';
import { WatchService } from '../../../services/watch/watch.service.js';

/** The changes of keys over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('watch')
export class WatchController {
  constructor(private readonly watches: WatchService) {}

  @ApiWatch()
  @Get()
  @Traits({ access: 'token' })
  watch(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.watches.watch(request);
  }
}
