import { Controller, Get } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { HttpResponse } from '../responses/http-response.js';
import { RoutePolicy } from '../requests/route-policy.decorator.js';

/** Redirects a browser that opens the bare address of a node to the API explorer. */
@ApiExcludeController()
@Controller()
export class FrontPageController {
  @Get()
  @RoutePolicy({ isPublic: true })
  leadToExplorer(): HttpResponse {
    const headers = ['location', 'docs', 'content-type', 'text/plain; charset=utf-8'];
    return new HttpResponse(302, headers, 'Every request is described at /docs.\n');
  }
}
