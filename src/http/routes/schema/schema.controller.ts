import { Controller, Delete, Get, Inject, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import { SchemaService } from '../../../services/schema/schema.service.js';
import type { ChangeOptions } from '../../../services/schema/schema.service.js';
import type { Schema } from '../../../state-machine/index.js';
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
import { ifDigestOf, schemaOf, scopeOf } from './schema-request.js';
import { ApiDeleteSchema, ApiListConcealed, ApiListSchemas, ApiPutSchema } from './schema.api-docs.js';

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
      const after = checkedPrefix(query.text('after') ?? '');
      return jsonResponse(await this.schemas.tryAttach(request, schema, { ifDigest: ifDigestOf(query), after }));
    }
    if (query.has('after')) {
      throw new Problem('INVALID_PARAMETER', 'after requires dry-run=true.');
    }
    return jsonResponse(await this.schemas.attach(request, schema, this.changeOptionsOf(request)));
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

  @ApiListConcealed()
  @Get('concealed')
  @RoutePolicy({ access: 'token' })
  async listConcealed(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const concealed = await this.schemas.concealed(request, freshnessOf(request.query));
    return new HttpResponse(200, contentHeaders, joinIfCapacity(request.socket, [JSON.stringify({ concealed }), '\n']));
  }

  @ApiDeleteSchema()
  @Delete()
  async deleteSchema(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { query } = request;
    const scope = scopeOf(query);
    if (query.flag('dry-run')) {
      return jsonResponse(await this.schemas.tryDetach(request, scope, ifDigestOf(query)));
    }
    return jsonResponse({ deleted: await this.schemas.detach(request, scope, this.changeOptionsOf(request)) });
  }

  private changeOptionsOf(request: ApiRequest): ChangeOptions {
    const retentionMs = this.settings.idempotencyRetentionMs;
    return {
      ifDigest: ifDigestOf(request.query),
      idempotency: idempotencyOf(request, { resource: '/schema', retentionMs }),
    };
  }
}

/** The schema keeps the text that was written. */
function schemaJson({ scope, isNested, text, digest }: Schema & { readonly digest: number }): string {
  return `${JSON.stringify({ ...scope, nested: isNested, digest }).slice(0, -1)},"schema":${text}}`;
}
