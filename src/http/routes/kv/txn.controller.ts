import { Controller, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { ApiRequestId, ParsedRequest, Traits } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import { ApiRunTransaction } from './txn.api-docs.js';
import { TxnService } from '../../../services/kv/txn.service.js';

/** Transactions over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('txn')
export class TxnController {
  constructor(private readonly transactions: TxnService) {}

  @ApiRunTransaction()
  @Post()
  @Traits({ access: 'token', isWrite: true })
  runTransaction(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.transactions.run(request);
  }
}
