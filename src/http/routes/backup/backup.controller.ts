import { Readable } from 'node:stream';
import { Controller, Get, Inject, Post, Req } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import type { FastifyRequest } from 'fastify';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { allowHeader } from '../../../shared/protocol/backups.js';
import { revisionBump, revisionBumpMax } from '../../../shared/rules/revision-bump.js';
import { BackupService } from '../../../services/backup/backup.service.js';
import { RestoreService } from '../../../services/backup/restore.service.js';
import {
  ApiRequestId,
  credentialsOf,
  HttpResponse,
  jsonResponse,
  LeaderRouting,
  ParsedRequest,
  RoutePolicy,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { freshnessOf } from '../shared/read-options.js';
import { ApiBackup, ApiRestore } from './backup.api-docs.js';

/** Backup and restore of all keys over HTTP. */
@ApiTags('cluster')
@ApiRequestId()
@Controller()
export class BackupController {
  constructor(
    private readonly backups: BackupService,
    private readonly restores: RestoreService,
    private readonly routing: LeaderRouting,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiBackup()
  @Get('backup')
  backup(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const freshness = freshnessOf(request.query);
    return this.routing.serveRead(request, freshness, async () => {
      const { revision, clusterId, body } = await this.backups.backup(request, {
        freshness,
        hasTokens: request.query.flag('tokens'),
        allowsPlain: allows(request, 'plain'),
        isSession: credentialsOf(request)?.isCookie === true,
        isMetadataOnly: request.method === 'HEAD',
      });
      const headers = {
        'content-type': 'application/octet-stream',
        'content-disposition': `attachment; filename="raftdb-${revision}.backup"`,
        'raftdb-consistency': freshness.consistency,
        'raftdb-revision': String(revision),
        'raftdb-served-by': this.settings.id,
        'raftdb-cluster-id': clusterId,
      };
      return new HttpResponse(200, Object.entries(headers).flat(), body);
    });
  }

  @ApiRestore()
  @Post('restore')
  @RoutePolicy({ body: 'stream' })
  async restore(@ParsedRequest() request: ApiRequest, @Req() { body }: FastifyRequest): Promise<HttpResponse> {
    const { method, query, headers } = request;
    const write = { resource: '/restore', retentionMs: this.settings.idempotencyRetentionMs };
    const restored = await this.restores.restore(request, {
      body: body instanceof Readable ? body : Readable.from([]),
      bump: query.integer('bump-revision', { min: 1, max: revisionBumpMax }) ?? revisionBump,
      allowsOpen: allows(request, 'open'),
      idempotencyOf: (digest) =>
        idempotencyOf({ method, query, headers, elapsedMs: request.elapsedMs, body: digest }, write),
    });
    return jsonResponse(restored);
  }
}

function allows({ headers }: ApiRequest, risk: 'plain' | 'open'): boolean {
  return String(headers[allowHeader]).toLowerCase() === risk;
}
