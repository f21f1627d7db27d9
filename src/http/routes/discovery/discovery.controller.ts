import { Controller, Get, Logger } from '@nestjs/common';
import { ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { KeyService } from '../../../services/kv/key.service.js';
import type { RangeResult } from '../../../state-machine/index.js';
import {
  HttpResponse,
  ApiJsonResponse,
  ApiProblems,
  ApiReadLevel,
  ApiRequestId,
  headersOf,
  joinIfCapacity,
  lengthOf,
  ParsedRequest,
  Problem,
  QueryParameter,
  requestIdHeader,
  RoutePolicy,
  waitingProblems,
} from '../../index.js';
import type { ApiRequest, HeaderList } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';
import { checkedPrefix, freshnessOf, LIST_LIMIT_MAX } from '../shared/read-options.js';
import { scrapeTargetOf } from './scrape-target.js';

/** The values of a service are parsed in one step, so together they are limited like a request body. */
const VALUES_MIB_MAX = 2;

/** Prometheus asks every few seconds, so the warning about skipped instances is repeated only this often. */
const WARNING_INTERVAL_MS = 3_600_000;

/** Characters of an instance's ID in a header. Proxies limit the size of headers. */
const SKIPPED_ID_LENGTH_MAX = 100;

const targetGroupsSchema = z
  .array(
    z.object({
      targets: z.array(z.string()).meta({ description: 'The `host:port` of one instance.' }),
      labels: z.record(z.string(), z.string()).meta({
        description: '`__meta_raftdb_service`, `__meta_raftdb_id` and, if the instance registered a URL, `__scheme__`.',
      }),
    }),
  )
  .meta({ id: 'PrometheusTargets' });

type TargetGroups = z.infer<typeof targetGroupsSchema>;

interface Instances {
  readonly groups: TargetGroups;
  /** The IDs of the instances without an address. */
  readonly skipped: string[];
}

/** The service registry in the formats of other programs. */
@ApiTags('discovery')
@ApiRequestId()
@Controller('discovery')
export class DiscoveryController {
  private readonly logger = new Logger('Discovery');
  private warnedMs = -Infinity;

  constructor(private readonly keys: KeyService) {}

  @ApiOperation({
    summary: 'List instances for Prometheus',
    description:
      'For `http_sd_configs`. Lists each instance whose value is `host:port` or an HTTP URL, an object with one in `url` or `address`, or an object with `host` or `address` and `port`. The response is the complete list or an error.',
  })
  @QueryParameter({
    name: 'service',
    required: true,
    description:
      'The folder in which the instances register, such as `services/web`. The token must be able to read it.',
    schema: { type: 'string', example: 'services/web' },
  })
  @ApiReadLevel()
  @ApiJsonResponse('One target group for each instance.', targetGroupsSchema, {
    ...requestIdHeader,
    ...headersOf({
      'Raftdb-Skipped':
        'If instances have no address: their number and the percent-encoded ID of the first, as in `2;first=web-1`.',
    }),
  })
  @ApiProblems([...waitingProblems, 'INVALID_KEY', 'INVALID_LEVEL', 'RESULT_TOO_LARGE', 'TIMEOUT'])
  @Get('prometheus')
  @RoutePolicy({ access: 'token' })
  listPrometheusTargets(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { query, socket } = request;
    const service = (query.text('service') ?? '').replace(/\/$/, '');
    if (service === '') {
      throw new Problem('INVALID_PARAMETER', 'Specify the folder of the instances, as in ?service=services/web.');
    }
    const prefix = checkedPrefix(`${service}/`);
    const range = { prefix, delimiter: '/', after: null, limit: LIST_LIMIT_MAX };
    return this.keys.list(request, range, { freshness: freshnessOf(query), revision: null }, (page) => {
      const { groups, skipped } = instancesOf(service, page);
      const headers = [...contentHeaders, ...this.reportSkipped(skipped)];
      return new HttpResponse(200, headers, joinIfCapacity(socket, [`${JSON.stringify(groups)}\n`]));
    });
  }

  /** Prometheus's format has no place for a warning, and the log must not contain keys, so a header names the instance. */
  private reportSkipped(ids: readonly string[]): HeaderList {
    if (ids[0] === undefined) {
      return [];
    }
    if (performance.now() - this.warnedMs >= WARNING_INTERVAL_MS) {
      this.warnedMs = performance.now();
      this.logger.warn(
        'GET /discovery/prometheus skipped instances without a host and port; its response header Raftdb-Skipped names the first',
      );
    }
    const first = Array.from(ids[0]).slice(0, SKIPPED_ID_LENGTH_MAX).join('');
    return ['raftdb-skipped', `${ids.length};first=${encodeURIComponent(first)}`];
  }
}

/** Prometheus drops the targets that a list leaves out, but keeps its last list after an error. @throws Problem RESULT_TOO_LARGE. */
function instancesOf(service: string, { items, next }: RangeResult): Instances {
  if (next !== null || lengthOf(items.map(({ value }) => value)) > VALUES_MIB_MAX * 2 ** 20) {
    throw new Problem(
      'RESULT_TOO_LARGE',
      `The folder has more than ${LIST_LIMIT_MAX} entries, or more than ${VALUES_MIB_MAX} MiB of values. Split the service into several folders.`,
    );
  }
  const instances: Instances = { groups: [], skipped: [] };
  for (const item of items.filter(({ key }) => key !== `${service}/`)) {
    const id = item.key.slice(service.length + 1);
    const target = scrapeTargetOf(item);
    if (target === null) {
      instances.skipped.push(id);
      continue;
    }
    const labels = { __meta_raftdb_service: service, __meta_raftdb_id: id };
    instances.groups.push({
      targets: [target.address],
      labels: target.scheme === null ? labels : { ...labels, __scheme__: target.scheme },
    });
  }
  return instances;
}
