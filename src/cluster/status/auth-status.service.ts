import { Inject, Injectable } from '@nestjs/common';
import type { AuthStatus, Visitor } from '../../shared/protocol/tokens.js';
import { MemberClient } from '../client/member-client.js';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { UnauthorizedClients } from '../../services/auth/unauthorized-clients.js';
import { KeyValueStore } from '../../state-machine/index.js';

/** How long to wait for each other member, in milliseconds. */
const timeoutMs = 2000;

/** Shows whether authentication can be enabled safely: which clients each node would refuse. */
@Injectable()
export class AuthStatusService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly raft: RaftService,
    private readonly unauthorized: UnauthorizedClients,
    private readonly members: MemberClient,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** @param authorization - The client's own header, with which the other members are asked. */
  async status(authorization: string | undefined): Promise<AuthStatus> {
    const { required, hasRoot } = this.store.peek().auth.tokens;
    const { configuration } = this.raft.status();
    const options = { timeoutMs, authorization };
    const nodes = configuration.members.map(async ({ id, httpAddr }) => ({
      id,
      refused:
        id === this.settings.id ? this.unauthorized.all : await this.members.unauthorizedClients(httpAddr, options),
    }));
    return { required, hasRootToken: hasRoot, nodes: await Promise.all(nodes) };
  }

  localClients(): readonly Visitor[] {
    return this.unauthorized.all;
  }
}
