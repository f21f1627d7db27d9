import { Inject, Injectable } from '@nestjs/common';
import type { AuthStatus, Visitor } from '../../../api/tokens.js';
import { parseAnswer, textOf } from '../../../cluster/asking/ask-member.js';
import { MemberClient } from '../../../cluster/asking/member-client.js';
import { SETTINGS } from '../../../config/config.module.js';
import type { Settings } from '../../../config/table/settings.js';
import { RaftService } from '../../../consensus/raft.service.js';
import { Visitors } from '../../../services/auth/visitors.js';
import { KeyValueStore } from '../../../state-machine/index.js';
import { jsonAnswer } from '../../index.js';
import type { Answer, ApiRequest } from '../../index.js';
import { visitorsSchema } from './token.dto.js';

/** How long another node may take to say who came to it, in milliseconds. */
const answerMs = 2000;

/** Shows whether tokens can be required already: who would be refused, at each node. */
@Injectable()
export class RightsService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly raft: RaftService,
    private readonly visitors: Visitors,
    private readonly members: MemberClient,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  async show(request: ApiRequest): Promise<Answer> {
    const { required, hasRoot } = this.store.peek().auth.tokens;
    const { configuration } = this.raft.status();
    const nodes = configuration.members.map(async ({ id, httpAddr }) => ({
      id,
      refused: id === this.settings.id ? this.visitors.all : await this.ask(httpAddr, request),
    }));
    return jsonAnswer({ required, hasRootToken: hasRoot, nodes: await Promise.all(nodes) } satisfies AuthStatus);
  }

  showVisitors(): Answer {
    return jsonAnswer(this.visitors.all);
  }

  private async ask(httpAddr: string, { headers: { authorization } }: ApiRequest): Promise<readonly Visitor[] | null> {
    const question = { timeoutMs: answerMs, client: this.members, authorization };
    return parseAnswer(visitorsSchema, await textOf(httpAddr, '/rights/visitors', question));
  }
}
