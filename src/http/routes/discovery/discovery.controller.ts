import { Controller, Get } from '@nestjs/common';
import { ApiOperation, ApiQuery, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { KeyService } from '../../../services/kv/key.service.js';
import type { RangeResult } from '../../../state-machine/index.js';
import {
  Answer,
  ApiJsonResponse,
  ApiProblems,
  ApiReadLevel,
  ApiRequestId,
  joinIfRoom,
  lengthOf,
  ParsedRequest,
  Problem,
  Traits,
  waitingProblems,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';
import { checkedPrefix, freshnessOf, LIST_LIMIT_MAX } from '../shared/read-options.js';
import { scrapeTargetOf } from './scrape-target.js';

/** The values of a service are parsed in one step, so together they are limited like a request body. */
const VALUES_MIB_MAX = 2;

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

/** The service registry in the formats of other programs. */
@ApiTags('discovery')
@ApiRequestId()
@Controller('discovery')
export class DiscoveryController {
  constructor(private readonly keys: KeyService) {}

  @ApiOperation({
    summary: 'List instances for Prometheus',
    description:
      'For `http_sd_configs`. Lists each instance whose value is `host:port` or an HTTP URL, or an object with one in `url` or `address`. The response is the complete list or an error.',
  })
  @ApiQuery({
    name: 'service',
    description:
      'The folder in which the instances register, such as `services/web`. The token must be able to read it.',
    schema: { type: 'string', example: 'services/web' },
  })
  @ApiReadLevel()
  @ApiJsonResponse('One target group for each instance.', targetGroupsSchema)
  @ApiProblems([...waitingProblems, 'INVALID_KEY', 'INVALID_LEVEL', 'RESULT_TOO_LARGE', 'TIMEOUT'])
  @Get('prometheus')
  @Traits({ access: 'token' })
  listPrometheusTargets(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    const { query, socket } = request;
    const service = (query.text('service') ?? '').replace(/\/$/, '');
    if (service === '') {
      throw new Problem('INVALID_PARAMETER', 'Specify the folder of the instances, as in ?service=services/web.');
    }
    const prefix = checkedPrefix(`${service}/`);
    const range = { prefix, delimiter: '/', after: null, limit: LIST_LIMIT_MAX };
    return this.keys.list(request, range, { freshness: freshnessOf(query), revision: null }, (page) => {
      const json = `${JSON.stringify(targetGroupsOf(service, page))}\n`;
      return new Answer(200, contentHeaders, joinIfRoom(socket, [json]));
    });
  }
}

/** Prometheus drops the targets that a list leaves out, but keeps its last list after an error. @throws Problem RESULT_TOO_LARGE. */
function targetGroupsOf(service: string, { items, next }: RangeResult): TargetGroups {
  if (next !== null || lengthOf(items.map(({ value }) => value)) > VALUES_MIB_MAX * 2 ** 20) {
    throw new Problem(
      'RESULT_TOO_LARGE',
      `The folder has more than ${LIST_LIMIT_MAX} entries, or more than ${VALUES_MIB_MAX} MiB of values. Split the service into several folders.`,
    );
  }
  return items.flatMap((item) => {
    const id = item.key.slice(service.length + 1);
    const target = id === '' ? null : scrapeTargetOf(item);
    if (target === null) {
      return [];
    }
    const labels = { __meta_raftdb_service: service, __meta_raftdb_id: id };
    return {
      targets: [target.address],
      labels: target.scheme === null ? labels : { ...labels, __scheme__: target.scheme },
    };
  });
}
