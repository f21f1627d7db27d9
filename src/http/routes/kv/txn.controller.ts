import { Controller, Inject, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { Admission } from '../../../services/gateway/admission.js';
import { TxnService } from '../../../services/kv/txn.service.js';
import type { Result } from '../../../state-machine/index.js';
import {
  HttpResponse,
  ApiRequestId,
  joinBody,
  LeaderRouting,
  ParsedRequest,
  RoutePolicy,
  withCapacity,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { ClusterIdentity } from '../shared/cluster-identity.js';
import { contentHeaders } from '../shared/content-headers.js';
import { fenceOf } from '../shared/fence.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { refuseCondition } from './conditions.js';
import { transactionOf } from './txn-body.js';
import { ApiRunTransaction } from './txn.api-docs.js';

/** Transactions over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('txn')
export class TxnController {
  constructor(
    private readonly transactions: TxnService,
    private readonly admission: Admission,
    private readonly routing: LeaderRouting,
    private readonly cluster: ClusterIdentity,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiRunTransaction()
  @Post()
  @RoutePolicy({ access: 'token', isWrite: true })
  runTransaction(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    refuseCondition(request, 'name the conditions of a transaction in its `if`');
    return this.admission.admitBody(request, 'keys', () => this.parseAndRun(request));
  }

  private parseAndRun(request: ApiRequest): Promise<HttpResponse> {
    const { valueBytesMax, idempotencyRetentionMs: retentionMs } = this.settings;
    const transaction = transactionOf(request.body, valueBytesMax);
    this.cluster.checkFence(request);
    const options = { idempotency: idempotencyOf(request, { resource: '/txn', retentionMs }), fence: fenceOf(request) };
    return this.routing.serve(request, () =>
      withCapacity(request, this.transactions.expectedBytes(transaction), async () =>
        resultResponse(await this.transactions.run(request, transaction, options)),
      ),
    );
  }
}

function resultResponse({ succeeded, revision, results }: Result<'transaction'>): HttpResponse {
  const head = `{"succeeded":${succeeded},"revision":${revision},"results":`;
  return new HttpResponse(200, contentHeaders, joinBody([head, results ?? 'null', '}\n']));
}
