import { Injectable } from '@nestjs/common';
import type { UsageReport } from '../../shared/protocol/usage.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { UsageScope } from '../../state-machine/index.js';
import { Access, accessProblem } from '../auth/access.js';
import { nameOf } from '../auth/rule-scopes.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { local, ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { FolderRanking } from './folder-ranking.js';

const tooManyKeys = new Problem(
  'TIMEOUT',
  'The keys could not be counted in time. Use a longer prefix or a longer timeout.',
);

export interface UsageOptions {
  readonly prefix: string;
  /** Not empty. */
  readonly delimiter: string;
  /** Most folders to list. */
  readonly limit: number;
}

/** Shows which folders fill the store. */
@Injectable()
export class UsageService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
  ) {}

  /** Counts in pages, between which writes continue, so the sums need not be those of one revision. @throws Problem, ConsensusError. */
  async report(context: RequestContext, options: UsageOptions, freshness: Freshness): Promise<UsageReport> {
    const { prefix, delimiter, limit } = options;
    await this.barrier.wait(context, freshness);
    const parts = this.readableParts(context, prefix);
    const ranking = new FolderRanking(limit);
    for (const scope of parts ?? [{ prefix }]) {
      let after: string | null = null;
      const countPage = (): string | null => {
        this.access.require(context, [{ access: 'read', ...scope }]);
        const { runs, next } = this.store.read().keyspace.current.usage({ prefix, delimiter, scope, after });
        ranking.add(runs);
        return next;
      };
      do {
        after = await this.barrier.scan(context, local, countPage).catch((error: unknown) => {
          throw after !== null && context.deadline.timeoutMs <= 1 ? tooManyKeys : error;
        });
      } while (after !== null);
    }
    return { prefix, ...ranking.result(), partial: parts !== null };
  }

  /** Null if the caller may read the whole prefix. @throws Problem UNAUTHENTICATED; FORBIDDEN if it may read nothing of it. */
  private readableParts(context: RequestContext, prefix: string): readonly UsageScope[] | null {
    const refusal = this.access.refusal(context, [{ access: 'read', prefix }]);
    if (refusal === null) {
      return null;
    }
    const parts = this.access.readableScopes(context).filter((scope) => nameOf(scope).startsWith(prefix));
    if (parts.length === 0) {
      throw accessProblem(refusal, context.client);
    }
    return parts;
  }
}
