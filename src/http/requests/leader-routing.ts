import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { Freshness } from '../../services/gateway/read-barrier.js';
import { HttpResponse } from '../responses/http-response.js';
import type { ApiRequest } from './api-request.js';

/** Redirects clients to the leader, if the request or a setting asks for that. */
@Injectable()
export class LeaderRouting {
  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /**
   * The redirect; null if this node serves the request. One that wants a redirect waits while no leader is known.
   *
   * @throws NoLeaderError, StartingError.
   */
  redirect(request: ApiRequest): Promise<HttpResponse | null> | null {
    const isWanted = request.query.optionalFlag('redirect') ?? this.settings.routing === 'redirect';
    return isWanted ? this.toLeader(request) : null;
  }

  /** The redirect, or else the response of this node. */
  serve(request: ApiRequest, respond: () => Promise<HttpResponse>): Promise<HttpResponse> {
    return this.redirect(request)?.then((redirect) => redirect ?? respond()) ?? respond();
  }

  /** As {@link serve}, but any node serves a stale read. */
  serveRead(
    request: ApiRequest,
    { consistency }: Freshness,
    respond: () => Promise<HttpResponse>,
  ): Promise<HttpResponse> {
    return consistency === 'stale' ? respond() : this.serve(request, respond);
  }

  /** The address is the one that the leader was admitted with, never one that the client named. */
  private async toLeader(request: ApiRequest): Promise<HttpResponse | null> {
    const leaderId = await this.raft.waitForLeader(request.deadline);
    const { nodeId, configuration } = this.raft.status();
    const leader = leaderId === nodeId ? undefined : configuration.member(leaderId);
    if (leader === undefined || leader.httpAddr === this.settings.haddr) {
      return null;
    }
    const location = `${request.scheme}://${leader.httpAddr}${originForm(request.target)}`;
    return new HttpResponse(307, ['location', location, 'raftdb-known-leader', leader.id], null);
  }
}

/** Path and query of a request target, also of one that names a host (`GET http://host/path`). */
function originForm(target: string): string {
  if (target.startsWith('/')) {
    return target;
  }
  const path = /^[A-Za-z][A-Za-z0-9+.-]*:\/\/[^/?#]*(.*)$/.exec(target)?.[1] ?? '';
  return path.startsWith('/') ? path : `/${path}`;
}
