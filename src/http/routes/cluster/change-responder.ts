import { Injectable } from '@nestjs/common';
import type { Membership } from '../../../shared/protocol/cluster.js';
import { expiryHeader } from '../../../shared/protocol/expiry.js';
import { MemberClient } from '../../../cluster/client/member-client.js';
import type { ForwardedChange } from '../../../cluster/client/member-client.js';
import { joined } from '../../../cluster/dto/members.dto.js';
import type { ChangeResult } from '../../../cluster/membership/membership.service.js';
import { HttpResponse, JSON_CONTENT_TYPE, jsonResponse, Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';

/** Renders a committed change of the members, or forwards the request and relays the leader's response. */
@Injectable()
export class ChangeResponder {
  constructor(private readonly client: MemberClient) {}

  /** @throws Problem OUTCOME_UNKNOWN if the leader does not respond to a forwarded change. */
  async respond(request: ApiRequest, result: ChangeResult, change: ForwardedChange): Promise<HttpResponse> {
    if (result.kind === 'committed') {
      return jsonResponse(joined(result.outcome) satisfies Membership);
    }
    try {
      const { status, contentType, text } = await this.client.forwardChange(result.leaderAddress, change, {
        timeoutMs: request.deadline.timeoutMs,
        authorization: request.headers.authorization,
        expiry: request.headers[expiryHeader]?.toString(),
      });
      return new HttpResponse(status, ['content-type', contentType ?? JSON_CONTENT_TYPE], text);
    } catch {
      throw new Problem(
        'OUTCOME_UNKNOWN',
        'The leader did not respond: the members may or may not have changed. GET /cluster shows the members.',
      );
    }
  }
}
