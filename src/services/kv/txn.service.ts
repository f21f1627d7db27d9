import { Injectable } from '@nestjs/common';
import { transactionReadBytesMax } from '../../shared/rules/limits.js';
import { KeyValueStore, operationsOf } from '../../state-machine/index.js';
import type { IncrementRefusal, Result, Transaction } from '../../state-machine/index.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Gateway } from '../gateway/gateway.js';
import type { WriteOptions } from '../gateway/gateway.js';
import { refuseWith } from '../gateway/refusals.js';
import { incrementProblem } from './increment-problem.js';
import { expectedResponseBytes } from './txn-response-size.js';

/** Runs transactions. */
@Injectable()
export class TxnService {
  constructor(
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
  ) {}

  /** About how many bytes the reads of a transaction would return now. */
  expectedBytes(transaction: Transaction): number {
    return expectedResponseBytes(transaction, this.store);
  }

  /** @throws Problem, ConsensusError. */
  run(context: RequestContext, transaction: Transaction, options: WriteOptions): Promise<Result<'transaction'>> {
    const proposal = { ...options, command: { kind: 'transaction' as const, ...transaction } };
    const refuse = refuseWith((refusal: IncrementRefusal) =>
      incrementProblem(refusal, operationsOf(transaction)[refusal.operation]),
    );
    return this.gateway.propose(context, proposal, {
      transaction: (result) => result,
      transactionTooLarge: refuseWith(tooLargeProblem),
      outOfRange: refuse,
      notAnInteger: refuse,
    });
  }
}

function tooLargeProblem(): Problem {
  return new Problem(
    'RESULT_TOO_LARGE',
    `The results of get and list must total at most ${transactionReadBytesMax} bytes; nothing was changed. Read less, or list with keysOnly.`,
  );
}
