import { Readable } from 'node:stream';
import { Controller, Get, Post, Req } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import type { FastifyRequest } from 'fastify';
import { ApiRequestId, ParsedRequest, RoutePolicy } from '../../index.js';
import type { HttpResponse, ApiRequest } from '../../index.js';
import { ApiBackup, ApiRestore } from './backup.api-docs.js';
import { BackupService } from './backup.service.js';
import { RestoreService } from './restore.service.js';

/** Backup and restore of all keys over HTTP. */
@ApiTags('cluster')
@ApiRequestId()
@Controller()
export class BackupController {
  constructor(
    private readonly backups: BackupService,
    private readonly restores: RestoreService,
  ) {}

  @ApiBackup()
  @Get('backup')
  backup(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return this.backups.backup(request);
  }

  @ApiRestore()
  @Post('restore')
  @RoutePolicy({ body: 'stream' })
  restore(@ParsedRequest() request: ApiRequest, @Req() { body }: FastifyRequest): Promise<HttpResponse> {
    return this.restores.restore(request, body instanceof Readable ? body : Readable.from([]));
  }
}
