import { Controller, Delete, Get, Param, Post } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiTags } from '@nestjs/swagger';
import type { z } from 'zod';
import type { BootstrapReport, Cluster, NodeStatus, Recovery } from '../../../shared/protocol/cluster.js';
import { levelHeader } from '../../../cluster/client/member-request.js';
import { ClusterService } from '../../../cluster/cluster.service.js';
import { peerReportSchema } from '../../../cluster/dto/bootstrap.dto.js';
import { clusterSchema, statusSchema } from '../../../cluster/dto/cluster.dto.js';
import {
  joinedSchema,
  joinSchema,
  leaderSchema,
  levelSchema,
  nodeIdSchema,
  transferSchema,
} from '../../../cluster/dto/members.dto.js';
import { clusterWarningsSchema } from '../../../cluster/dto/warnings.dto.js';
import { Bootstrap } from '../../../cluster/bootstrap/bootstrap.js';
import { ClusterAdminService } from '../../../cluster/membership/cluster-admin.service.js';
import { MembershipService } from '../../../cluster/membership/membership.service.js';
import { recoverySchema } from '../../../cluster/recovery/recovery.dto.js';
import { RecoveryStatusService } from '../../../cluster/recovery/recovery-status.service.js';
import { WarningService } from '../../../cluster/warnings/warning.service.js';
import { decodeText } from '../../../shared/lib/bytes.js';
import {
  ApiExpiry,
  ApiJsonResponse,
  ApiProblems,
  ApiRedirect,
  ApiRequestId,
  ApiTimeout,
  bodyProblems,
  jsonResponse,
  LeaderRouting,
  JsonBody,
  ParsedRequest,
  Problem,
  readJsonBody,
  schemaRef,
  RoutePolicy,
  waitingProblems,
} from '../../index.js';
import type { HttpResponse, ApiRequest, ProblemCode } from '../../index.js';
import { isEmptyBody } from '../shared/empty-body.js';
import { ChangeResponder } from './change-responder.js';

/** What every change of the members and the leader can answer. */
const changeProblems: readonly ProblemCode[] = ['CROSS_SITE', 'CONFLICT', ...waitingProblems];

/** The cluster, its members and this node over HTTP. */
@ApiTags('cluster')
@ApiRequestId()
@Controller()
export class ClusterController {
  constructor(
    private readonly cluster: ClusterService,
    private readonly membership: MembershipService,
    private readonly admin: ClusterAdminService,
    private readonly bootstrap: Bootstrap,
    private readonly recovery: RecoveryStatusService,
    private readonly warnings: WarningService,
    private readonly routing: LeaderRouting,
    private readonly changes: ChangeResponder,
  ) {}

  @ApiOperation({
    summary: 'Show the cluster',
    description:
      'The cluster as this node sees it. Works without a leader; fields that only the leader knows are then null.',
  })
  @ApiJsonResponse('The cluster.', clusterSchema)
  @ApiProblems([])
  @Get('cluster')
  @RoutePolicy({ access: 'member' })
  async showCluster(@ParsedRequest() _request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse((await this.cluster.cluster()) satisfies Cluster);
  }

  @ApiOperation({
    summary: 'Show the warnings of all members',
    description:
      'Asks every member for faults that fail some clients while the cluster works, such as a wrong clock. Waits less than a second for them. Works without a leader.',
  })
  @ApiJsonResponse('The warnings.', clusterWarningsSchema)
  @ApiProblems([])
  @Get('cluster/warnings')
  async showWarnings(@ParsedRequest() _request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse(await this.warnings.ofCluster());
  }

  @ApiOperation({
    summary: 'Add a member',
    description:
      'Sent by a joining node. A new member starts as a learner and becomes a voter once it has caught up. Repeating the ID and instance updates the addresses. A different instance with the same ID is rejected unless `replace` is true.',
  })
  @ApiBody({ required: true, schema: schemaRef(joinSchema) })
  @ApiTimeout()
  @ApiRedirect()
  @ApiExpiry()
  @ApiJsonResponse('The node is a member. The response lists all members.', joinedSchema)
  @ApiProblems([
    ...changeProblems,
    ...bodyProblems,
    'CHANGE_IN_PROGRESS',
    'NOT_WANTED',
    'EXPIRY_REJECTED',
    'OUTCOME_UNKNOWN',
  ])
  @Post('join')
  @RoutePolicy({ access: 'member' })
  join(
    @JsonBody(joinSchema, 'with id, httpAddr, raftAddr and optionally instanceId, learner and replace')
    node: z.infer<typeof joinSchema>,
    @ParsedRequest() request: ApiRequest,
  ): Promise<HttpResponse> {
    this.membership.requireCompatible(node, Number(request.headers[levelHeader] ?? 0));
    return this.routing.serve(request, async () => {
      const result = await this.membership.join(request, node);
      return this.changes.respond(request, result, { kind: 'join', body: decodeText(request.body) });
    });
  }

  @ApiOperation({ summary: 'Show this node', description: 'Diagnostics for operators. Works without a leader.' })
  @ApiJsonResponse('The node.', statusSchema)
  @ApiProblems([])
  @Get('status')
  @RoutePolicy({ access: 'member' })
  async showStatus(@ParsedRequest() _request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse((await this.cluster.status()) satisfies NodeStatus);
  }

  @ApiOperation({
    summary: 'Remove a member',
    description:
      'Refused if the remaining voters would have no healthy majority. A leader that is to be removed transfers leadership first. The removed node reports its removal; stop it, or start it with `--join` to add it as a new instance.',
  })
  @ApiParam({ name: 'id', description: 'ID of the member.', schema: { type: 'string', example: 'retired-node' } })
  @ApiTimeout()
  @ApiRedirect()
  @ApiExpiry()
  @ApiJsonResponse('The member was removed. The response lists the remaining members.', joinedSchema)
  @ApiProblems([...changeProblems, 'NOT_FOUND', 'CHANGE_IN_PROGRESS', 'EXPIRY_REJECTED', 'OUTCOME_UNKNOWN', 'TIMEOUT'])
  @Delete('cluster/members/:id')
  remove(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    if (!nodeIdSchema.safeParse(id).success) {
      throw new Problem('INVALID_PARAMETER', 'An id is 1 to 64 letters, digits, dots, underscores and hyphens.');
    }
    return this.routing.serve(request, async () => {
      const result = await this.membership.remove(request, id);
      return this.changes.respond(request, result, { kind: 'remove', id });
    });
  }

  @ApiOperation({
    summary: 'Transfer leadership',
    description:
      'Transfers leadership to the given voter, or to the one with the longest log. Returns once that voter is the leader. Writes wait during the transfer.',
  })
  @ApiBody({ required: false, schema: schemaRef(transferSchema) })
  @ApiTimeout()
  @ApiRedirect()
  @ApiExpiry()
  @ApiJsonResponse('The new leader.', leaderSchema)
  @ApiProblems([...changeProblems, ...bodyProblems, 'NOT_FOUND', 'EXPIRY_REJECTED', 'TIMEOUT'])
  @Post('cluster/leader')
  // Programs that were made from the API document call it by this name.
  handOver(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    const { id: target = null } = isEmptyBody(request.body)
      ? {}
      : readJsonBody(request.body, { schema: transferSchema, hint: 'with the id of a voter or none' });
    return this.routing.serve(request, async () => jsonResponse(await this.admin.transferLeadership(request, target)));
  }

  @ApiOperation({
    summary: 'Raise the feature level',
    description:
      'Enables the commands and data formats that all members support. This happens automatically an hour after the last member is upgraded, and immediately in a new cluster. Members cannot be downgraded afterwards.',
  })
  @ApiTimeout()
  @ApiRedirect()
  @ApiJsonResponse('The feature level of the cluster.', levelSchema)
  @ApiProblems([...changeProblems, 'UPGRADE_PENDING', 'OUTCOME_UNKNOWN'])
  @Post('cluster/level')
  raiseLevel(@ParsedRequest() request: ApiRequest): Promise<HttpResponse> {
    return this.routing.serve(request, async () => jsonResponse({ level: await this.admin.raiseLevel(request) }));
  }

  @ApiOperation({
    summary: 'Show the bootstrap state',
    description:
      'Empty nodes started with `--bootstrap-expect` use this to discover each other. Works without a leader.',
  })
  @ApiJsonResponse('The node, its cluster, and the empty nodes that it sees.', peerReportSchema)
  @ApiProblems(['STARTING'])
  @Get('cluster/founding')
  @RoutePolicy({ access: 'member' })
  showFounding(@ParsedRequest() _request: ApiRequest): HttpResponse {
    return jsonResponse(this.bootstrap.report() satisfies BootstrapReport);
  }

  @ApiOperation({
    summary: 'Show how to recover from quorum loss',
    description:
      'Reports the last log entry of this node, the reachable members, and the survivor on which to run `raftd recover`. Survivors that reach the same members recommend the same one. Works without a leader.',
  })
  @ApiJsonResponse('The remaining members, and what to do.', recoverySchema)
  @ApiProblems(['STARTING'])
  @Get('cluster/recovery')
  async showRecovery(@ParsedRequest() _request: ApiRequest): Promise<HttpResponse> {
    return jsonResponse((await this.recovery.view()) satisfies Recovery);
  }
}
