import { Controller, Delete, Get, Inject, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { SchemaService } from '../../../services/schema/schema.service.js';
import type { Idempotency, Schema } from '../../../state-machine/index.js';
import {
  HttpResponse,
  ApiRequestId,
  joinIfCapacity,
  jsonResponse,
  ParsedRequest,
  Problem,
  RoutePolicy,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';
import { idempotencyOf } from '../shared/idempotency.js';
import { checkedPrefix, freshnessOf } from '../shared/read-options.js';
import { schemaOf, scopeOf } from './schema-request.js';
import { ApiDeleteSchema, ApiListSchemas, ApiPutSchema } from './schema.api-docs.js';

/** Schemas over HTTP. */
@ApiTags('schemas')
@ApiRequestId()
@Controller('schema')
export class SchemaController {
  constructor(
    private readonly schemas: SchemaService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiPutSchema()
  @Put()
  async putSchema(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { query } = request;
    const schema = schemaOf(request);
    if (query.flag('dry-run')) {
      return jsonResponse(await this.schemas.dryRun(request, schema, checkedPrefix(query.text('after') ?? '')));
    }
    if (query.has('after')) {
      throw new Problem('INVALID_PARAMETER', 'after requires dry-run=true.');
    }
    return jsonResponse(await this.schemas.attach(request, schema, this.idempotencyOf(request)));
  }

  @ApiListSchemas()
  @Get()
  @RoutePolicy({ access: 'token' })
  listSchemas(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return this.schemas.list(request, freshnessOf(request.query), (schemas) => {
      const parts = ['{"schemas":[', schemas.map(schemaJson).join(), ']}\n'];
      return new HttpResponse(200, contentHeaders, joinIfCapacity(request.socket, parts));
    });
  }

  @ApiDeleteSchema()
  @Delete()
  async deleteSchema(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse({
      deleted: await this.schemas.detach(request, scopeOf(request.query), this.idempotencyOf(request)),
    });
  }

  private idempotencyOf(request: ApiRequest): Idempotency | null {
    return idempotencyOf(request, { resource: '/schema', retentionMs: this.settings.idempotencyRetentionMs });
  }
}

/** The schema keeps the text that was written. */
function schemaJson({ scope, isNested, text }: Schema): string {
  return `${JSON.stringify({ ...scope, nested: isNested }).slice(0, -1)},"schema":${text}}`;
}
