import { Controller, Delete, Get, Head, Inject, Post, Put } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import type { Freshness } from '../../../services/gateway/read-barrier.js';
import { Admission } from '../../../services/gateway/admission.js';
import { KeyService } from '../../../services/kv/key.service.js';
import type { KeyWriteOptions, ReadAt, WriteResult } from '../../../services/kv/key.service.js';
import type { Value } from '../../../state-machine/index.js';
import { ApiRequestId, HttpProblem, LeaderRouting, ParsedRequest, Problem, RoutePolicy } from '../../index.js';
import type { HttpResponse, ApiRequest, QueryParameters } from '../../index.js';
import { ClusterIdentity } from '../shared/cluster-identity.js';
import { fenceOf } from '../shared/fence.js';
import { idempotencyOf } from '../shared/idempotency.js';
import type { RawBody } from '../shared/idempotency.js';
import { membersOf, valueOf } from '../shared/key-body.js';
import { lifetimeOf } from '../shared/lifetime.js';
import {
  checkedKey,
  checkedPrefix,
  freshnessOf,
  historyOptions,
  keyForm,
  keyInPathOrQuery,
  listOptions,
} from '../shared/read-options.js';
import type { HistoryOptions } from '../shared/read-options.js';
import { Preconditions, refuseCondition } from './conditions.js';
import { historyResponse } from './history-response.js';
import {
  conditionalResponse,
  keyNotFoundText,
  rangeResponse,
  resultResponse,
  summaryResponse,
} from './key-responses.js';
import {
  ApiDeleteKey,
  ApiDeletePrefix,
  ApiHeadKey,
  ApiListKeys,
  ApiPutKey,
  ApiReadKey,
  ApiWriteKeys,
} from './key.api-docs.js';
import { rawBodyOf, rawValueOf } from './raw-values.js';
import { ReadHeaders } from './read-headers.js';

/** Keys over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('key')
export class KeyController {
  constructor(
    private readonly keys: KeyService,
    private readonly admission: Admission,
    private readonly routing: LeaderRouting,
    private readonly readHeaders: ReadHeaders,
    private readonly cluster: ClusterIdentity,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  @ApiWriteKeys()
  @Post()
  @RoutePolicy({ access: 'token', isWrite: true })
  writeKeys(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    refuseCondition(request);
    return this.admission.admitBody(request, 'keys', () => {
      const put = { entries: membersOf(request.body, this.settings.valueBytesMax), lifetime: lifetimeOf(request) };
      return this.write(request, severalKeys, (options) => this.keys.put(request, put, options));
    });
  }

  @ApiListKeys()
  @Get()
  @RoutePolicy({ access: 'token' })
  listKeys(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const range = listOptions(request.query);
    const at = readAt(request.query);
    return this.routing.serveRead(request, at.freshness, async () => {
      if (range.countOnly) {
        const count = await this.keys.count(request, range.prefix, at);
        return summaryResponse(count, this.readHeaders.of(at.freshness, count.revision));
      }
      if (range.deleted) {
        const page = await this.keys.deletions(request, range, at.freshness);
        return summaryResponse(page, this.readHeaders.of(at.freshness, page.revision));
      }
      return this.keys.list(request, range, at, (page, view) => {
        const headers = this.readHeaders.of(at.freshness, view.revision);
        const { keysOnly, markExpiring } = range;
        return rangeResponse({ ...view, range: page, keysOnly, markExpiring, headers, socket: request.socket });
      });
    });
  }

  @ApiDeletePrefix()
  @Delete()
  @RoutePolicy({ access: 'token', isWrite: true })
  deletePrefix(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    refuseCondition(request);
    const prefix = checkedPrefix(request.query.text('prefix') ?? '');
    if (prefix === '') {
      throw new Problem('INVALID_PARAMETER', 'A non-empty prefix is required.');
    }
    return this.write(request, severalKeys, (options) => this.keys.deletePrefix(request, prefix, options));
  }

  @ApiHeadKey()
  @Head('*')
  @RoutePolicy({ access: 'token' })
  headKey(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return this.readKey(request);
  }

  @ApiReadKey()
  @Get('*')
  @RoutePolicy({ access: 'token' })
  readKey(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const key = keyInPathOrQuery(request.rest, request.query);
    const form = keyForm(request.query);
    const history = historyOptions(request.query);
    const conditions = Preconditions.ofRead(request.headers);
    const at = readAt(request.query);
    if (history !== null) {
      return this.readHistory(request, { key, ...history }, at.freshness);
    }
    return this.routing.serveRead(request, at.freshness, () =>
      this.keys.get(request, key, at, (stored, view) => {
        const headers = this.readHeaders.of(at.freshness, view.revision);
        if (stored === undefined) {
          throw new HttpProblem('KEY_NOT_FOUND', keyNotFoundText(at.revision), headers);
        }
        const lifetime = form === 'meta' ? view.lifetimeOf(key) : null;
        return conditionalResponse(conditions, { key, stored, lifetime, form, headers, socket: request.socket });
      }),
    );
  }

  @ApiPutKey()
  @Put('*')
  @RoutePolicy({ access: 'token', body: 'value', isWrite: true })
  putKey(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { key, preconditions } = oneKey(request);
    const raw = request.query.flag('raw') ? rawBodyOf(request) : undefined;
    return this.admission.admitBody(request, 'value', () => {
      const { valueBytesMax } = this.settings;
      const { value, isBytes }: Value =
        raw === undefined ? { value: valueOf(request.body, valueBytesMax) } : rawValueOf(raw, valueBytesMax);
      const lifetime = request.query.flag('keepTtl') ? { ifCreated: lifetimeOf(request) } : lifetimeOf(request);
      const put = { entries: [{ key, value }], lifetime, isBytes };
      return this.write(request, { key, preconditions, raw }, (options) => this.keys.put(request, put, options));
    });
  }

  @ApiDeleteKey()
  @Delete('*')
  @RoutePolicy({ access: 'token', isWrite: true })
  deleteKey(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const target = oneKey(request);
    return this.write(request, target, (options) => this.keys.delete(request, target.key, options));
  }

  private readHistory(
    request: ApiRequest,
    query: HistoryOptions & { readonly key: string },
    freshness: Freshness,
  ): Promise<HttpResponse> {
    return this.routing.serveRead(request, freshness, () =>
      this.keys.history(request, query, freshness, (changes, { revision }) => {
        const headers = this.readHeaders.of(freshness, revision);
        if (changes.changes.length === 0) {
          throw new HttpProblem('KEY_NOT_FOUND', 'No change of this key is known.', headers);
        }
        return historyResponse({ key: query.key, changes, revision, headers, socket: request.socket });
      }),
    );
  }

  /** Parses the options that all writes share, and renders the result. */
  private write(
    request: ApiRequest,
    { key, preconditions, raw }: WriteTarget,
    apply: (options: KeyWriteOptions) => Promise<WriteResult>,
  ): Promise<HttpResponse> {
    const idempotency = idempotencyOf(request, {
      resource: key === null ? '/key' : `/key/${key}`,
      condition: preconditions?.asCondition ?? preconditions,
      raw,
      retentionMs: this.settings.idempotencyRetentionMs,
    });
    this.cluster.checkFence(request);
    const options = { idempotency, fence: fenceOf(request), precondition: preconditions };
    return this.routing.serve(request, async () =>
      resultResponse(await apply(options), { isOneKey: key !== null, preconditions }),
    );
  }
}

interface WriteTarget {
  /** Null: several keys. */
  readonly key: string | null;
  readonly preconditions: Preconditions | null;
  readonly raw?: RawBody;
}

const severalKeys: WriteTarget = { key: null, preconditions: null };

function oneKey({ rest, headers }: ApiRequest): WriteTarget & { readonly key: string } {
  return { key: checkedKey(rest), preconditions: Preconditions.ofWrite(headers) };
}

function readAt(query: QueryParameters): ReadAt {
  return { freshness: freshnessOf(query), revision: query.revision('revision') };
}
