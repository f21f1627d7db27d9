import { Injectable } from '@nestjs/common';
import type { SchemaReport, SchemaViolation } from '../../shared/protocol/schemas.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { Schema } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext } from '../context/request-context.js';
import { local, ReadBarrier } from '../gateway/read-barrier.js';
import { groupLimits } from '../validation/schema-queue.js';
import { validationBusy, Validator } from '../validation/validator.js';
import { governedValues } from './governed-values.js';

export const reportedViolationsMax = 100;

/** A report begins no further page after this time. */
const reportMs = 1000;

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
  async run(
    context: RequestContext,
    schema: Schema,
    after: string,
  ): Promise<Omit<SchemaReport, 'warnings' | 'sideEffects'>> {
    const report = { checked: 0, violations: [] as SchemaViolation[], next: after as string | null };
    const untilMs = performance.now() + Math.min(reportMs, context.deadline.timeoutMs / 2);
    do {
      const { items, next, found } = await this.barrier.scan(context, local, () => {
        this.access.require(context, [{ access: 'admin' }]);
        const page = governedValues(this.store.read(), schema.scope, {
          after: report.next,
          limit: groupLimits.count,
          bytesMax: groupLimits.bytes,
        });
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
}
