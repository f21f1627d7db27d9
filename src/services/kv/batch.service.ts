import { Injectable } from '@nestjs/common';
import { assert } from '../../shared/lib/assert.js';
import { KeyValueStore, requiredPermissions, readBatchResults } from '../../state-machine/index.js';
import type {
  BatchCommand,
  BatchResult,
  BatchWrite,
  CommandResult,
  Idempotency,
  Result,
} from '../../state-machine/index.js';
import { describeCommand, endOf } from '../auth/audit-entry.js';
import { AuditLog } from '../auth/audit-log.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Admission } from '../gateway/admission.js';
import { Expiries } from '../gateway/expiries.js';
import { Gateway } from '../gateway/gateway.js';
import type { Handlers } from '../gateway/gateway.js';
import { ClientLimits } from '../limits/client-limits.js';
import { violationProblem } from '../validation/check-command.js';
import type { Violations } from '../validation/check-command.js';
import { incrementProblem } from './increment-problem.js';
import type { WriteResult } from './key.service.js';

/** Null: the attempt that took effect left this write out. */
export type WriteOutcome = WriteResult | Result<'incremented'> | Problem | null;

interface BatchSummary {
  /** Of the operations that are not skipped, and of the writes among them. */
  readonly count: number;
  readonly writeCount: number;
  readonly idempotency: Idempotency | null;
  /** The client says that an earlier attempt may have taken effect. */
  readonly isUncertain: boolean;
}

/** By position. */
type Results = ReadonlyMap<number, BatchResult>;

const handlers: Handlers<BatchCommand, Results> = {
  batch: ({ results }) => readBatchResults(results),
};

/** Admits batches and replicates their writes (ADR 31). `KeyService.getEach` serves their reads. */
@Injectable()
export class BatchService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly limits: ClientLimits,
    private readonly audit: AuditLog,
    private readonly admission: Admission,
    private readonly expiries: Expiries,
  ) {}

  /**
   * Charges the operations to their client. Writes that took effect in an earlier attempt count as one, and so does a batch that
   * only gets the log time.
   *
   * @throws Problem EXPIRY_REJECTED, TOO_MANY_REQUESTS; ConsensusError.
   */
  async admit(context: RequestContext, { count, writeCount, idempotency, isUncertain }: BatchSummary): Promise<void> {
    if (writeCount > 0 && this.limits.isOn) {
      await this.expiries.admit(context);
    }
    const tokenName = context.client?.tokenName ?? '';
    const isApplied =
      writeCount > 0 &&
      idempotency !== null &&
      this.store.peek().rememberedResult(idempotency.key, tokenName) !== undefined;
    this.limits.chargeOperations(context, isApplied ? count - writeCount + 1 : count, isUncertain && writeCount > 0);
  }

  /**
   * @returns The outcome of any write of the request, also of one that this attempt skips.
   * @throws Problem, ConsensusError if the batch fails as a whole.
   */
  async write(
    context: RequestContext,
    writes: readonly BatchWrite[],
    idempotency: Idempotency | null,
  ): Promise<(write: BatchWrite) => WriteOutcome> {
    let violations: Violations | undefined;
    const onViolations = (found: Violations): void => void (violations = found);
    const proposal = { command: { kind: 'batch', writes }, idempotency, onViolations } as const;
    const applied = this.admission.admitBatch(context, writes.length, () =>
      this.gateway.propose(context, proposal, handlers),
    );
    const outcomeOf = (write: BatchWrite, results: Results): WriteOutcome =>
      this.outcomeOf(context, write, results.get(write.position), violations);
    if (this.audit.isOn) {
      await Promise.allSettled(writes.map((write) => this.auditWrite(context, write, applied, outcomeOf)));
    }
    const results = await applied;
    for (const { kind } of results.values()) {
      if (kind === 'prefixFull') {
        this.limits.countFullPrefix(context);
      }
    }
    return (write) => outcomeOf(write, results);
  }

  private auditWrite(
    context: RequestContext,
    write: BatchWrite,
    applied: Promise<Results>,
    outcomeOf: (write: BatchWrite, results: Results) => WriteOutcome,
  ): Promise<void> {
    const described = describeCommand(write.command);
    assert(described !== null, 'the writes of a batch are audited');
    const endOfWrite = (results: Results): ReturnType<typeof endOf> => {
      const result = results.get(write.position);
      return result === undefined ? { outcome: 'SKIPPED' } : endOf(result);
    };
    return this.audit.concluding(
      context,
      { ...described, endOf: endOfWrite },
      () => applied,
      (results) => {
        const outcome = outcomeOf(write, results);
        if (outcome instanceof Problem) {
          throw outcome;
        }
      },
    );
  }

  private outcomeOf(
    context: RequestContext,
    write: BatchWrite,
    result: BatchResult | undefined,
    violations: Violations | undefined,
  ): WriteOutcome {
    if (result === undefined) {
      return null;
    }
    switch (result.kind) {
      case 'written':
      case 'deleted':
      case 'incremented':
      case 'conditionFailed':
        return result;
      case 'outOfRange':
      case 'notAnInteger':
        return incrementProblem(result, write.command);
      case 'schemaViolation':
        return violationProblem(violations?.get(write.position));
      default:
        return this.gateway.problemOf(completed(result, write), context.client);
    }
  }
}

/** Adds what a remembered refusal leaves out, because it follows from the write. */
function completed(result: BatchResult, write: BatchWrite): CommandResult {
  if (result.kind === 'forbidden') {
    const need = [...(requiredPermissions(write) ?? [])][result.permission];
    assert(need !== undefined, 'a result belongs to the same request');
    return { kind: 'forbidden', need };
  }
  if (result.kind === 'prefixFull') {
    const { command } = write;
    const key = command.kind === 'put' ? (command.entries.at(0)?.key ?? '') : command.key;
    return { ...result, prefix: key.slice(0, result.prefixLength) };
  }
  return result;
}
