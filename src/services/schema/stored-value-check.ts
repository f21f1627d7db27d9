import { Injectable } from '@nestjs/common';
import type { SchemaReport, SchemaScope, SchemaViolation } from '../../shared/protocol/schemas.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { RangeResult, Schema } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext } from '../context/request-context.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { groupLimits } from '../validation/schema-queue.js';
import { validationBusy, Validator } from '../validation/validator.js';

export const reportedViolationsMax = 100;

/** A report begins no further page after this time. */
const reportMs = 1000;

const local: Freshness = { consistency: 'stale', minRevision: 0 };

/** Finds the stored values that break a schema, in the state of this node. */
@Injectable()
export class StoredValueCheck {
  constructor(
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly validator: Validator,
  ) {}

  /** Checks some of the keys that follow `after`. @throws Problem OVERLOADED if not even one is checked in time. */
  async run(context: RequestContext, schema: Schema, after: string): Promise<Omit<SchemaReport, 'warnings'>> {
    const report = { checked: 0, violations: [] as SchemaViolation[], next: after as string | null };
    const untilMs = performance.now() + Math.min(reportMs, context.deadline.timeoutMs / 2);
    do {
      const { items, next, found } = await this.barrier.scan(context, local, () => {
        this.access.require(context, [{ access: 'admin' }]);
        const page = this.pageOf(schema.scope, report.next);
        return { ...page, found: this.validator.check(schema, page.items, context.deadline) };
      });
      const violations = await found;
      for (const [index, { key }] of items.entries()) {
        const violation = violations[index];
        if (violation === undefined && report.next === after) {
          throw validationBusy;
        }
        if (violation === undefined || report.violations.length === reportedViolationsMax) {
          return report;
        }
        report.violations.push(...(violation === null ? [] : [violation]));
        report.checked += 1;
        report.next = key;
      }
      report.next = next;
    } while (report.next !== null && performance.now() < untilMs);
    return report;
  }

  /** Leaves out the holders of locks, to which no schema applies. */
  private pageOf(scope: SchemaScope, after: string | null): RangeResult {
    const { keyspace, locks } = this.store.read();
    if ('key' in scope) {
      const stored = keyspace.get(scope.key);
      return { items: stored === undefined ? [] : [{ ...stored, key: scope.key }], next: null };
    }
    const { items, next } = keyspace.current.list({
      ...scope,
      after,
      limit: groupLimits.count,
      bytesMax: groupLimits.bytes,
    });
    return { items: items.filter(({ key }) => locks.holder(key.slice(0, key.lastIndexOf('/')))?.key !== key), next };
  }
}
