import { Inject, Injectable } from '@nestjs/common';
import type { AuthStatus } from '../../../api/tokens.js';
import { MemberClient } from '../../../cluster/client/member-client.js';
import { SETTINGS } from '../../../config/config.module.js';
import type { Settings } from '../../../config/table/settings.js';
import { RaftService } from '../../../consensus/raft.service.js';
import { UnauthorizedClients } from '../../../services/auth/unauthorized-clients.js';
import { KeyValueStore } from '../../../state-machine/index.js';
import { jsonResponse } from '../../index.js';
import type { HttpResponse, ApiRequest } from '../../index.js';

/** Limits the wait for each other member. */
const timeoutMs = 2000;

/** Shows whether tokens can be required already: who would be refused, at each node. */
@Injectable()
export class RightsService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly raft: RaftService,
    private readonly visitors: UnauthorizedClients,
    private readonly members: MemberClient,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  async show(request: ApiRequest): Promise<HttpResponse> {
    const { required, hasRoot } = this.store.peek().auth.tokens;
    const { configuration } = this.raft.status();
    const options = { timeoutMs, authorization: request.headers.authorization };
    const nodes = configuration.members.map(async ({ id, httpAddr }) => ({
      id,
      refused: id === this.settings.id ? this.visitors.all : await this.members.unauthorizedClients(httpAddr, options),
    }));
    return jsonResponse({ required, hasRootToken: hasRoot, nodes: await Promise.all(nodes) } satisfies AuthStatus);
  }

  showVisitors(): HttpResponse {
    return jsonResponse(this.visitors.all);
  }
}
