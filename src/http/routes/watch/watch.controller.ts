import { Controller, Get } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { WatchService } from '../../../services/watch/watch.service.js';
import { ApiRequestId, ParsedRequest, RoutePolicy } from '../../index.js';
import type { HttpResponse, ApiRequest } from '../../index.js';
import { ClusterIdentity } from '../shared/cluster-identity.js';
import { pollResponse, streamResponse } from './watch-responses.js';
import { watchOptions } from './watch-options.js';
import { ApiWatch } from './watch.api-docs.js';

/** The changes of keys over HTTP. */
@ApiTags('keys')
@ApiRequestId()
@Controller('watch')
export class WatchController {
  constructor(
    private readonly watches: WatchService,
    private readonly cluster: ClusterIdentity,
  ) {}

  @ApiWatch()
  @Get()
  @RoutePolicy({ access: 'token', clientLimit: 'watch' })
  async watch(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const options = watchOptions(request);
    const watch = await this.watches.admit(request, options);
    const headers = [...this.cluster.headers(), 'raftdb-revision', String(watch.holders.revision())];
    // When the node ends a stream, a load balancer must get to choose another node.
    const closing = request.method === 'HEAD' ? [] : ['connection', 'close'];
    return options.waitMs === null
      ? streamResponse(watch, options, [...headers, ...closing])
      : pollResponse(watch, options, { waitMs: options.waitMs, headers });
  }
}
