import { Controller, Put } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { ClusterAdminService } from '../../../cluster/membership/cluster-admin.service.js';
import { MEMBER_COUNT_MAX } from '../../../cluster/removal/surplus-members.js';
import {
  ApiExpiry,
  ApiJsonResponse,
  ApiProblems,
  ApiRequestId,
  ApiTimeout,
  JsonBody,
  ParsedRequest,
  bodyProblems,
  jsonResponse,
  schemaRef,
  waitingProblems,
} from '../../index.js';
import type { HttpResponse, ApiRequest } from '../../index.js';

const sizeSchema = z
  .strictObject({
    members: z.int().min(1).max(MEMBER_COUNT_MAX).meta({ description: 'The number of members.', example: 3 }),
    drainOnly: z
      .boolean()
      .meta({ description: 'Surplus members turn clients away, but are not removed yet.', example: true }),
  })
  .meta({ id: 'ClusterSize' });

/** Lets an orchestrator shrink the cluster before it stops any node. */
@ApiTags('cluster')
@ApiRequestId()
@Controller()
export class SizeController {
  constructor(private readonly admin: ClusterAdminService) {}

  @ApiOperation({
    summary: 'Announce the number of members',
    description:
      'Overrides `--members-file` on this node for three minutes. A surplus node reports not ready and closes its client connections. The Helm chart sends this to every member before it scales.',
  })
  @ApiBody({ schema: schemaRef(sizeSchema) })
  @ApiTimeout()
  @ApiExpiry()
  @ApiJsonResponse('The announced size.', sizeSchema)
  @ApiProblems(['CROSS_SITE', 'CONFLICT', 'EXPIRY_REJECTED', ...waitingProblems, ...bodyProblems, 'TIMEOUT'])
  @Put('cluster/size')
  async announceSize(
    @JsonBody(sizeSchema, 'with members and drainOnly') size: z.infer<typeof sizeSchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    await this.admin.announceSize(request, size);
    return jsonResponse(size);
  }
}
