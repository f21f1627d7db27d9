import { Inject, Injectable } from '@nestjs/common';
import { ClientCommands, refuseWith } from '../gateway/gateway.js';
import { Answer, joinBody, LeaderRouting, LevelGate, Problem, SETTINGS } from '../../http/index.js';
import type { ApiRequest, Settings } from '../../http/index.js';
import { refuseCondition } from '../../http/routes/kv/conditions.js';
import { idempotencyOf } from '../../http/routes/shared/idempotency.js';
import { fenceOf } from '../../http/routes/shared/fence.js';
import { contentHeaders, writeRefusals } from '../../http/routes/kv/key-answers.js';
import { transactionReadBytesMax } from '../../state-machine/index.js';
import type { Result } from '../../state-machine/index.js';
import { requiredLevel } from '../gateway/required-level.js';
import { transactionOf } from '../../http/routes/kv/txn-body.js';

/** Runs transactions. */
@Injectable()
export class TxnService {
  constructor(
    private readonly commands: ClientCommands,
    private readonly routing: LeaderRouting,
    private readonly levels: LevelGate,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** Runs the transaction in the body. @throws Problem or ConsensusError if it cannot answer. */
  async run(request: ApiRequest): Promise<Answer> {
    refuseCondition(request, 'name the conditions of a transaction in its `if`');
    const { valueBytesMax, idempotencyRetentionMs: retentionMs } = this.settings;
    const transaction = transactionOf(request.body, valueBytesMax);
    const idempotency = idempotencyOf(request, { resource: '/txn', condition: null, retentionMs });
    const deadline = this.routing.deadlineOf(request);
    const redirect = await this.routing.redirect(request, deadline);
    if (redirect !== null) {
      return redirect;
    }
    const fence = fenceOf(request);
    await this.levels.require(requiredLevel(transaction, fence), deadline);
    const envelope = { idempotency, command: { kind: 'transaction' as const, ...transaction } };
    const command = fence === undefined ? envelope : { ...envelope, fence };
    return this.commands.propose(request, command, deadline, {
      ...writeRefusals,
      transaction: resultAnswer,
      transactionTooLarge: refuseWith(tooLargeProblem),
    });
  }
}

function resultAnswer({ succeeded, revision, results }: Result<'transaction'>): Answer {
  const head = `{"succeeded":${succeeded},"revision":${revision},"results":`;
  return new Answer(200, contentHeaders, joinBody([head, results ?? 'null', '}\n']));
}

function tooLargeProblem(): Problem {
  return new Problem(
    'RESULT_TOO_LARGE',
    `What get and list return takes at most ${transactionReadBytesMax} bytes together; nothing was changed. Read less, or list with keysOnly.`,
  );
}
