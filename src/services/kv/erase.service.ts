import { Injectable } from '@nestjs/common';
import type { Erased } from '../../shared/protocol/answers.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { Idempotency } from '../../state-machine/index.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { Gateway } from '../gateway/gateway.js';
import { refuseWith } from '../gateway/refusals.js';

/** Erases the earlier values of keys. */
@Injectable()
export class EraseService {
  constructor(
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
  ) {}

  /** @throws Problem, ConsensusError. */
  erase(context: RequestContext, key: string, idempotency: Idempotency | null): Promise<Erased> {
    return this.gateway.propose(
      context,
      { command: { kind: 'erase', key }, idempotency },
      {
        // The index may be that of a later erase, which includes this one.
        erased: ({ revision, isKnown }) => ({ oldest: revision, index: this.store.erasedIndex, known: isKnown }),
        written: ({ revision }) => ({ oldest: revision, index: this.store.erasedIndex }),
        restoreInProgress: refuseWith(restoreInProgress),
      },
    );
  }
}

function restoreInProgress(): Problem {
  const detail =
    'A restore is in progress, and could bring the value back. Nothing was changed. Erase after it has ended.';
  return new Problem('RESTORE_IN_PROGRESS', detail);
}
