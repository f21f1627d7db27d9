import { Controller, Get } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import {
  HttpResponse,
  ApiJsonResponse,
  ApiPublicProblems,
  ApiOption,
  ApiProblems,
  ApiRequestId,
  jsonResponse,
  ParsedRequest,
  Problem,
  requestIdHeader,
  schemaRef,
  RoutePolicy,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { Metrics } from '../../../platform/metrics/metrics.js';
import { ProbeService } from '../../../services/health/probe.service.js';
import { healthCheckSchema, Readiness } from '../../../cluster/status/readiness.js';

const livenessSchema = z.object({ status: z.literal('alive') }).meta({ id: 'Liveness' });
const readinessSchema = z
  .object({
    status: z.literal('ready'),
    checks: z.array(healthCheckSchema).optional().meta({ description: 'Only with `verbose`.' }),
  })
  .meta({ id: 'Readiness' });
const probeSchema = z
  .object({
    degraded: z.boolean().meta({ description: 'Whether a member has stopped responding or storing entries.' }),
  })
  .meta({ id: 'ProbeResult' });
const metricsSchema = z.string().meta({ id: 'MetricsText' });

/** For probes and for Prometheus. */
@ApiTags('health')
@ApiRequestId()
@Controller()
export class HealthController {
  constructor(
    private readonly readiness: Readiness,
    private readonly probes: ProbeService,
    private readonly metrics: Metrics,
  ) {}

  @ApiOperation({
    summary: 'Liveness probe',
    description: 'Depends only on this process and never on the quorum: restart it if this fails.',
  })
  @ApiJsonResponse('The process is alive.', livenessSchema)
  @ApiPublicProblems([])
  @Get('livez')
  @RoutePolicy({ isPublic: true, isForProbes: true })
  isAlive(): HttpResponse {
    return jsonResponse({ status: 'alive' });
  }

  @ApiOperation({
    summary: 'Readiness probe',
    description:
      'Succeeds if a leader is known, the storage accepts writes, and the node is a voter or permanent learner that has caught up. After its start, a voter must also have reached all running voters. Send it no requests while this fails.',
  })
  @ApiOption('verbose', 'Lists the individual checks.')
  @ApiJsonResponse('The node is ready.', readinessSchema)
  @ApiPublicProblems(['NOT_READY'])
  @Get('readyz')
  @RoutePolicy({ isPublic: true, isForProbes: true })
  async isReady(@ParsedRequest() { query }: ApiRequest): Promise<HttpResponse> {
    const isVerbose = query.flag('verbose');
    const checks = await this.readiness.checks();
    const shown = isVerbose ? { checks } : {};
    const failed = checks.filter((check) => !check.ok).map((check) => `${check.name}: ${check.detail}`);
    if (failed.length > 0) {
      throw new Problem('NOT_READY', `Send requests elsewhere until this passes: ${failed.join(', ')}.`, {
        members: shown,
      });
    }
    return jsonResponse({ status: 'ready', ...shown });
  }

  @ApiOperation({
    summary: 'Failover probe',
    description:
      'Responds once this node has completed a consistent read, which waits for an election. The client sends it when a response is overdue, to tell a failed node from a slow one.',
  })
  @ApiJsonResponse('The node serves requests.', probeSchema)
  @ApiPublicProblems(['STARTING', 'NO_LEADER', 'NO_MEMBER', 'SHUTTING_DOWN', 'TIMEOUT'])
  @Get('probe')
  @RoutePolicy({ isPublic: true, isForProbes: true })
  async probe(@ParsedRequest() _request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse(await this.probes.probe());
  }

  @ApiOperation({
    summary: 'Show the metrics of this node',
    description: 'Prometheus text format; see docs/reference/metrics.md. Works without a leader.',
  })
  @ApiResponse({
    status: 200,
    description: 'The metrics.',
    headers: requestIdHeader,
    content: { 'text/plain': { schema: schemaRef(metricsSchema) } },
  })
  @ApiProblems([])
  @Get('metrics')
  @RoutePolicy({ access: 'metrics', isForProbes: true })
  async show(@ParsedRequest() _request: ApiRequest): Promise<HttpResponse> {
    return new HttpResponse(200, ['content-type', this.metrics.contentType], await this.metrics.render());
  }
}
