import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import { isConcealed } from '../../shared/protocol/concealed.js';
import type { SchemaReport, SchemaScope } from '../../shared/protocol/schemas.js';
import { sizeText } from '../../shared/lib/size-text.js';
import { KeyValueStore, schemasBytesMax, schemasMax } from '../../state-machine/index.js';
import type { Idempotency, Schema } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext, Deadline } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Gateway } from '../gateway/gateway.js';
import { linearizable, ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { refuseWith } from '../gateway/refusals.js';
import { checkDeadline } from '../validation/check-command.js';
import { Validator } from '../validation/validator.js';
import { convertDraft07 } from './draft-07.js';
import { nestedWarnings } from './nested-warnings.js';
import { StoredValueCheck } from './stored-value-check.js';

const revealWarning =
  'Unlike the schema before it, this one has no writeOnly, so the console and raftctl stop concealing the values, including secrets in earlier versions. Rotate those secrets, or set writeOnly: true at the top of the schema.';

/** Attaches, tries, lists and removes schemas. Every method can throw `Problem` or `ConsensusError`. */
@Injectable()
export class SchemaService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly validator: Validator,
    private readonly stored: StoredValueCheck,
  ) {}

  /** The present values are checked afterwards, so that no invalid one can arrive unreported. */
  async attach(context: RequestContext, given: Schema, idempotency: Idempotency | null): Promise<SchemaReport> {
    const { schema, warnings } = await this.prepare(given, checkDeadline(context, idempotency));
    const command = { kind: 'schema', step: 'attach', schema } as const;
    await this.gateway.propose(
      context,
      { command, idempotency },
      { written: () => undefined, schemaTableFull: refuseWith(tableFull) },
    );
    // An error would say that nothing was changed. The dry run that continues the report gets it instead.
    const found = await this.stored.run(context, schema, '').catch(() => ({ checked: 0, violations: [], next: '' }));
    return { ...found, warnings };
  }

  /** @param after - Empty: from the first key. */
  async dryRun(context: RequestContext, given: Schema, after: string): Promise<SchemaReport> {
    await this.barrier.wait(context, linearizable);
    const { schema, warnings } = await this.prepare(given, context.deadline);
    return { ...(await this.stored.run(context, schema, after)), warnings };
  }

  /** @returns How many schemas were removed: 0 or 1. */
  detach(context: RequestContext, scope: SchemaScope, idempotency: Idempotency | null): Promise<number> {
    const command = { kind: 'schema', step: 'detach', scope } as const;
    return this.gateway.propose(context, { command, idempotency }, { deleted: ({ deleted }) => deleted });
  }

  /** Renders the schemas whose keys the caller may all read. */
  list<T>(context: RequestContext, freshness: Freshness, render: (schemas: readonly Schema[]) => T): Promise<T> {
    return this.barrier.scan(context, freshness, () => {
      this.access.require(context, []);
      const { schemas, auth } = this.store.peek();
      const mayRead = ({ scope }: Schema): boolean =>
        this.access.refusal(context, [{ access: 'read', ...scope }]) === null;
      return render(auth.tokens.required ? schemas.table.all.filter(mayRead) : schemas.table.all);
    });
  }

  /** Returns the schema as it is stored, once it has compiled. */
  private async prepare(given: Schema, deadline: Deadline): Promise<{ schema: Schema; warnings: string[] }> {
    const { text, warnings } = convertDraft07(given.text);
    const schema = { ...given, text };
    const compilerWarnings = await this.validator.compile(schema, deadline);
    const ownWarnings = [
      ...(this.reveals(schema) ? [revealWarning] : []),
      ...(schema.isNested ? nestedWarnings(text) : []),
    ];
    return { schema, warnings: [...ownWarnings, ...warnings, ...compilerWarnings] };
  }

  /** Whether a schema would end the concealment of the one that it replaces. */
  private reveals({ scope, text }: Schema): boolean {
    const replaced = this.store.peek().schemas.table.all.find((each) => isDeepStrictEqual(each.scope, scope));
    return replaced !== undefined && isConcealed(JSON.parse(replaced.text)) && !isConcealed(JSON.parse(text));
  }
}

function tableFull(): Problem {
  return new Problem(
    'INVALID_SCHEMA',
    `A store has at most ${schemasMax} schemas, of ${sizeText(schemasBytesMax)} together. Nothing was changed: delete some, or use one for a whole prefix.`,
  );
}
