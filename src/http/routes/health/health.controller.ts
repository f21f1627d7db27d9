import { Controller, Get } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import {
  Answer,
  ApiOption,
  ApiOpenProblems,
  ApiRequestId,
  ParsedRequest,
  Problem,
  Traits,
  jsonAnswer,
  requestIdHeader,
} from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { Metrics } from '../../../metrics/metrics.js';
import { healthCheckSchema, Readiness } from './readiness.js';

const livenessSchema = z.object({ status: z.literal('alive') });
const readinessSchema = z.object({
  status: z.literal('ready'),
  checks: z.array(healthCheckSchema).optional().meta({ description: 'With verbose.' }),
});

/** For probes and for Prometheus. */
@ApiTags('health')
@ApiRequestId()
@Controller()
export class HealthController {
  constructor(
    private readonly readiness: Readiness,
    private readonly metrics: Metrics,
  ) {}

  @ApiOperation({
    summary: 'Is the process alive?',
    description: 'Depends only on this process and never on the quorum: restart it if this fails.',
  })
  @ApiResponse({ status: 200, description: 'It is.', headers: requestIdHeader, standardSchema: livenessSchema })
  @Get('livez')
  @Traits({ isOpen: true, isForProbes: true })
  isAlive(): Answer {
    return jsonAnswer({ status: 'alive' });
  }

  @ApiOperation({
    summary: 'Is the node ready?',
    description:
      'A leader is known, the storage answers and takes writes, and the node is a voter or a learner for good and has applied what it knows to be committed, up to ready-lag-entries-max. Send it no requests if this fails.',
  })
  @ApiOption('verbose', 'Names each check.')
  @ApiResponse({ status: 200, description: 'It is.', headers: requestIdHeader, standardSchema: readinessSchema })
  @ApiOpenProblems(['NOT_READY'])
  @Get('readyz')
  @Traits({ isOpen: true, isForProbes: true })
  async isReady(@ParsedRequest() { query }: ApiRequest): Promise<Answer> {
    const isVerbose = query.flag('verbose');
    const checks = await this.readiness.checks();
    const shown = isVerbose ? { checks } : {};
    const failed = checks.filter((check) => !check.ok).map((check) => `${check.name}: ${check.detail}`);
    if (failed.length > 0) {
      throw new Problem('NOT_READY', `Send requests elsewhere until this passes: ${failed.join(', ')}.`, {
        members: shown,
      });
    }
    return jsonAnswer({ status: 'ready', ...shown });
  }

  @ApiOperation({
    summary: 'Show the metrics of this node',
    description: 'In the text format of Prometheus; docs/metrics.md lists them. Works without a leader.',
  })
  @ApiResponse({
    status: 200,
    description: 'The metrics.',
    headers: requestIdHeader,
    content: { 'text/plain': { schema: { type: 'string' } } },
  })
  @Get('metrics')
  @Traits({ access: 'metrics', isForProbes: true })
  async show(@ParsedRequest() _request: ApiRequest): Promise<Answer> {
    return new Answer(200, ['content-type', this.metrics.contentType], await this.metrics.render());
  }
}
