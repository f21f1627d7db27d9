import { Controller, Delete, Get, Head, Post, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { ApiRequestId, ParsedRequest, Traits } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import {
  ApiDeleteKey,
  ApiDeletePrefix,
  ApiHeadKey,
  ApiListKeys,
  ApiPutKey,
  ApiReadKey,
  ApiWriteKeys,
} from './key.api-docs.js';
import { KeyService } from '../../../services/kv/key.service.js';
import { checkedKey } from '../shared/read-options.js';

/** Keys over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('key')
export class KeyController {
  constructor(private readonly keys: KeyService) {}

  @ApiWriteKeys()
  @Post()
  @Traits({ access: 'token', isWrite: true })
  writeKeys(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.keys.putMany(request);
  }

  @ApiListKeys()
  @Get()
  @Traits({ access: 'token' })
  listKeys(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.keys.list(request);
  }

  @ApiDeletePrefix()
  @Delete()
  @Traits({ access: 'token', isWrite: true })
  deletePrefix(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.keys.deletePrefix(request);
  }

  @ApiHeadKey()
  @Head('*')
  @Traits({ access: 'token' })
  headKey(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.readKey(request);
  }

  @ApiReadKey()
  @Get('*')
  @Traits({ access: 'token' })
  readKey(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.keys.read(checkedKey(request.rest), request);
  }

  @ApiPutKey()
  @Put('*')
  @Traits({ access: 'token', body: 'value', isWrite: true })
  putKey(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.keys.putOne(checkedKey(request.rest), request);
  }

  @ApiDeleteKey()
  @Delete('*')
  @Traits({ access: 'token', isWrite: true })
  deleteKey(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.keys.deleteOne(checkedKey(request.rest), request);
  }
}
