import { Controller, Inject, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { Admission } from '../../../services/gateway/admission.js';
import type { Freshness } from '../../../services/gateway/read-barrier.js';
import { RevisionWaits } from '../../../services/gateway/revision-waits.js';
import { BatchService } from '../../../services/kv/batch.service.js';
import { KeyService } from '../../../services/kv/key.service.js';
import {
  ApiRequestId,
  expectedProblem,
  LeaderRouting,
  ParsedRequest,
  reserveCapacity,
  RoutePolicy,
  SMALL_BODY_BYTES,
  withCapacity,
} from '../../index.js';
import type { HttpResponse, ApiRequest } from '../../index.js';
import { ClusterIdentity } from '../shared/cluster-identity.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { freshnessOf } from '../shared/read-options.js';
import { batchOf, countWrites } from './batch-body.js';
import type { Batch } from './batch-body.js';
import { BatchResults } from './batch-results.js';
import { ApiRunBatch } from './batch.api-docs.js';
import { refuseCondition } from './conditions.js';
import { ReadHeaders } from './read-headers.js';

/** Independent reads and writes in one request (ADR 31). */
@ApiTags('keys')
@ApiRequestId()
@Controller('batch')
export class BatchController {
  constructor(
    private readonly batches: BatchService,
    private readonly keys: KeyService,
    private readonly admission: Admission,
    private readonly revisionWaits: RevisionWaits,
    private readonly routing: LeaderRouting,
    private readonly readHeaders: ReadHeaders,
    private readonly cluster: ClusterIdentity,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiRunBatch()
  @Post()
  @RoutePolicy({ access: 'token' })
  runBatch(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    refuseCondition(request, 'give each write its own ifRevision');
    return this.admission.screenBatch(
      request,
      () => countWrites(request.body),
      () => this.parseAndRun(request),
    );
  }

  private parseAndRun(request: ApiRequest): Promise<HttpResponse> {
    return this.admission.admitBody(request, 'batch', (release) => {
      const batch = batchOf(request, this.settings.valueBytesMax);
      const freshness = freshnessOf(request.query);
      const respond = (): Promise<HttpResponse> => this.run(request, batch, freshness, release);
      return hasWrites(batch)
        ? this.routing.serve(request, respond)
        : this.routing.serveRead(request, freshness, respond);
    });
  }

  /** @param release - Returns the batch's share of the bulk writes. */
  private async run(
    request: ApiRequest,
    batch: Batch,
    freshness: Freshness,
    release?: () => void,
  ): Promise<HttpResponse> {
    const { reads, writes, invalid } = batch;
    const idempotency = idempotencyOf(request, {
      resource: '/batch',
      retentionMs: this.settings.idempotencyRetentionMs,
    });
    this.cluster.checkFence(request);
    const isUncertain = idempotency !== null && request.headers['idempotency-age'] !== undefined;
    const count = reads.length + writes.length + invalid.length;
    await this.batches.admit(request, { count, writeCount: writes.length, idempotency, isUncertain });
    const results = new BatchResults(batch);
    if (hasWrites(batch)) {
      results.addWrites(await this.batches.write(request, writes, idempotency));
    }
    if (reads.length === 0) {
      return results.response();
    }
    try {
      const { minRevision } = freshness;
      if (minRevision > 0 && request.body.length > SMALL_BODY_BYTES) {
        release?.();
        await this.revisionWaits.wait(request, { minRevision, bytes: request.body.length });
      }
      return await this.read(request, { reads, freshness, results });
    } catch (error) {
      const problem = expectedProblem(error);
      // An error of the request would say that its writes were not applied.
      if (!hasWrites(batch) || problem === null) {
        throw error;
      }
      results.addReads(reads.map(() => problem));
      return results.response();
    }
  }

  /** Copies no value while there is no room for the response, and reads again once there is. */
  private async read(request: ApiRequest, { reads, freshness, results }: Reading): Promise<HttpResponse> {
    const respond = (revision: number): HttpResponse => results.response(this.readHeaders.of(freshness, revision));
    const response = await this.keys.getEach(request, reads, freshness, (outcomes, revision) => {
      results.addReads(outcomes);
      return reserveCapacity(request.socket, results.length) ? respond(revision) : null;
    });
    return (
      response ??
      withCapacity(request, results.length, () =>
        this.keys.getEach(request, reads, freshness, (outcomes, revision) => {
          results.addReads(outcomes);
          return respond(revision);
        }),
      )
    );
  }
}

/** A batch that skips all its writes is replicated too, so that no other attempt can apply them later. */
function hasWrites({ writes, skippedWrites }: Batch): boolean {
  return writes.length + skippedWrites.length > 0;
}

interface Reading {
  readonly reads: Batch['reads'];
  readonly freshness: Freshness;
  readonly results: BatchResults;
}
