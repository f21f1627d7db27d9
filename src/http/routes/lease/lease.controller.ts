import { Controller, Delete, Get, Param, Post } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import { ApiRequestId, ParsedRequest, Traits } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import { ApiGrantLease, ApiKeepAlive, ApiListLeases, ApiRevokeLease, ApiShowLease } from './lease.api-docs.js';
import { LeaseService } from '../../../services/lease/lease.service.js';

/** Leases over HTTP. */
@ApiTags('leases')
@ApiRequestId()
@Controller('lease')
export class LeaseController {
  constructor(private readonly leases: LeaseService) {}

  @ApiGrantLease()
  @Post()
  @Traits({ access: 'token' })
  grantLease(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.leases.grant(request);
  }

  @ApiListLeases()
  @Get()
  @Traits({ access: 'token' })
  listLeases(@ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.leases.list(request);
  }

  @ApiKeepAlive()
  @Post(':id/keepalive')
  @Traits({ access: 'token' })
  keepAlive(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.leases.keepAlive(id, request);
  }

  @ApiShowLease()
  @Get(':id')
  @Traits({ access: 'token' })
  showLease(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.leases.show(id, request);
  }

  @ApiRevokeLease()
  @Delete(':id')
  @Traits({ access: 'token' })
  revokeLease(@Param('id') id: string, @ParsedRequest() request: ApiRequest): Promise<Answer> {
    return this.leases.revoke(id, request);
  }
}
