import { Controller, Delete, Get, Param, Post } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { BootstrapReport, Cluster, NodeStatus, Recovery } from '../../../api/cluster.js';
import { ClusterService } from '../../../cluster/cluster.service.js';
import { clusterSchema, statusSchema } from '../../../cluster/dto/cluster.dto.js';
import {
  joinedSchema,
  joinSchema,
  leaderSchema,
  levelSchema,
  transferSchema,
} from '../../../cluster/dto/members.dto.js';
import { Bootstrap } from '../../../cluster/founding/bootstrap.js';
import { peerReportSchema } from '../../../cluster/founding/founding-step.js';
import { rescueSchema } from '../../../cluster/rescue/rescue.dto.js';
import { RescueService } from '../../../cluster/rescue/rescue.service.js';
import {
  ApiProblems,
  ApiRedirect,
  ApiRequestId,
  ApiTimeout,
  bodyProblems,
  jsonAnswer,
  jsonSchema,
  ParsedRequest,
  requestIdHeader,
  Traits,
  waitingProblems,
} from '../../index.js';
import type { Answer, ApiRequest, ProblemCode } from '../../index.js';
import { MembersService } from './members.service.js';

/** What every change of the members and the leader can answer. */
const changeProblems: readonly ProblemCode[] = ['CROSS_SITE', 'CONFLICT', ...waitingProblems];

/** The cluster, its members and this node over HTTP. */
@ApiTags('cluster')
@ApiRequestId()
@Controller()
export class ClusterController {
  constructor(
    private readonly cluster: ClusterService,
    private readonly members: MembersService,
    private readonly bootstrap: Bootstrap,
    private readonly rescue: RescueService,
  ) {}

  @ApiOperation({
    summary: 'Show the cluster',
    description:
      'As this node sees it. It asks the leader for what only the leader knows; that is null while the leader does not answer. Works without a leader.',
  })
  @ApiResponse({ status: 200, description: 'The cluster.', headers: requestIdHeader, standardSchema: clusterSchema })
  @ApiProblems([])
  @Get('cluster')
  @Traits({ access: 'member' })
  async showCluster(@ParsedRequest() _request: ApiRequest): Promise<Answer> {
    return jsonAnswer((await this.cluster.cluster()) satisfies Cluster);
  }

  @ApiOperation({
    summary: 'Add a member',
    description:
      'The request that a joining node sends. A new member starts as a learner and becomes a voter when it has caught up. The same id and instance again updates the addresses. Another instance under the same id is refused unless `replace` is true.',
  })
  @ApiBody({ required: true, schema: jsonSchema(joinSchema, 'input') })
  @ApiTimeout()
  @ApiRedirect()
  @ApiResponse({
    status: 200,
    description: 'The node is a member. The answer lists all members.',
    headers: requestIdHeader,
    standardSchema: joinedSchema,
  })
  @ApiProblems([...changeProblems, ...bodyProblems, 'CHANGE_IN_PROGRESS', 'NOT_WANTED', 'OUTCOME_UNKNOWN'])
  @Post('join')
  @Traits({ access: 'member' })
  join(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.members.join(request);
  }

  @ApiOperation({ summary: 'Show this node', description: 'For people. Works without a leader.' })
  @ApiResponse({ status: 200, description: 'The node.', headers: requestIdHeader, standardSchema: statusSchema })
  @ApiProblems([])
  @Get('status')
  @Traits({ access: 'member' })
  async showStatus(@ParsedRequest() _request: ApiRequest): Promise<Answer> {
    return jsonAnswer((await this.cluster.status()) satisfies NodeStatus);
  }

  @ApiOperation({
    summary: 'Remove a member',
    description:
      'Refused if the remaining voters would have no healthy majority. A leader that is to be removed transfers leadership first. The removed node reports its removal; stop it, or start it with `-join` to add it as a new instance.',
  })
  @ApiParam({ name: 'id', description: 'Id of the member.', schema: { type: 'string' } })
  @ApiTimeout()
  @ApiRedirect()
  @ApiResponse({
    status: 200,
    description: 'The member is removed. The answer lists the remaining ones.',
    headers: requestIdHeader,
    standardSchema: joinedSchema,
  })
  @ApiProblems([...changeProblems, 'NOT_FOUND', 'CHANGE_IN_PROGRESS', 'OUTCOME_UNKNOWN', 'TIMEOUT'])
  @Delete('cluster/members/:id')
  remove(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.members.remove(id, request);
  }

  @ApiOperation({
    summary: 'Transfer leadership',
    description:
      'To the voter with the given id, or to the one with the longest log. Answers once that voter leads; writes wait meanwhile.',
  })
  @ApiBody({ required: false, schema: jsonSchema(transferSchema, 'input') })
  @ApiTimeout()
  @ApiRedirect()
  @ApiResponse({
    status: 200,
    description: 'The new leader.',
    headers: requestIdHeader,
    standardSchema: leaderSchema,
  })
  @ApiProblems([...changeProblems, ...bodyProblems, 'NOT_FOUND', 'TIMEOUT'])
  @Post('cluster/leader')
  // Programs that were made from the API document call it by this name.
  handOver(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.members.transferLeadership(request);
  }

  @ApiOperation({
    summary: 'Raise the level of the cluster',
    description:
      'Allows the commands and forms of data that all members can read now. That happens by itself an hour after the last member was upgraded, and at once in a new cluster. Members cannot go back to an older program afterwards. Needs no body.',
  })
  @ApiTimeout()
  @ApiRedirect()
  @ApiResponse({
    status: 200,
    description: 'The level of the cluster.',
    headers: requestIdHeader,
    standardSchema: levelSchema,
  })
  @ApiProblems([...changeProblems, 'UPGRADE_PENDING', 'OUTCOME_UNKNOWN'])
  @Post('cluster/level')
  raiseLevel(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.members.raiseLevel(request);
  }

  @ApiOperation({
    summary: 'Show what this node reports while a cluster is bootstrapped',
    description: 'Empty nodes that were started with `--bootstrap-expect` ask each other. Works without a leader.',
  })
  @ApiResponse({
    status: 200,
    description: 'The node, its cluster, and the empty nodes that it sees.',
    headers: requestIdHeader,
    standardSchema: peerReportSchema,
  })
  @ApiProblems(['STARTING'])
  @Get('cluster/founding')
  @Traits({ access: 'member' })
  showFounding(@ParsedRequest() _request: ApiRequest): Answer {
    return jsonAnswer(this.bootstrap.report() satisfies BootstrapReport);
  }

  @ApiOperation({
    summary: 'Show how to recover from the loss of a majority',
    description:
      'Where the log of this node ends, which members answer, and from which survivor to continue with `raftd recover`. All survivors that reach the same members name the same one. Works without a leader.',
  })
  @ApiResponse({
    status: 200,
    description: 'The remaining members, and what to do.',
    headers: requestIdHeader,
    standardSchema: rescueSchema,
  })
  @ApiProblems(['STARTING'])
  @Get('cluster/recovery')
  async showRecovery(@ParsedRequest() _request: ApiRequest): Promise<Answer> {
    return jsonAnswer((await this.rescue.view()) satisfies Recovery);
  }
}
