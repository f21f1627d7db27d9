import { Injectable } from '@nestjs/common';
import { intersection, isCovered } from '../../shared/protocol/concealed.js';
import type { SchemaDeletion, SchemaReport, SchemaScope } from '../../shared/protocol/schemas.js';
import { sizeText } from '../../shared/lib/size-text.js';
import { KeyValueStore, schemasBytesMax, schemasMax } from '../../state-machine/index.js';
import type { Idempotency, Schema, SettledState } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import type { RequestContext, Deadline } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Gateway } from '../gateway/gateway.js';
import { linearizable, local, ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { refuseWith } from '../gateway/refusals.js';
import { checkDeadline } from '../validation/check-command.js';
import { Validator } from '../validation/validator.js';
import { concealedBy } from './concealed-keys.js';
import { convertDraft07 } from './draft-07.js';
import { nestedWarnings } from './nested-warnings.js';
import { attachmentWarnings, deletionWarnings } from './side-effects.js';
import { StoredValueCheck } from './stored-value-check.js';

/** How a change is proposed. */
export interface ChangeOptions {
  /** The digest that the present schema must have; 0 if there must be none. */
  readonly ifDigest: number | undefined;
  readonly idempotency: Idempotency | null;
}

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
  async attach(
    context: RequestContext,
    given: Schema,
    { ifDigest, idempotency }: ChangeOptions,
  ): Promise<SchemaReport> {
    const { schema, warnings } = await this.prepare(given, checkDeadline(context, idempotency));
    const sideEffects = await this.barrier.scan(context, local, () => attachmentWarnings(this.store.read(), schema));
    const command = { kind: 'schema', step: 'attach', schema, ifDigest } as const;
    await this.gateway.propose(
      context,
      { command, idempotency },
      { written: () => undefined, conditionFailed: refuseWith(changed), schemaTableFull: refuseWith(tableFull) },
    );
    // An error would say that nothing was changed. The dry run that continues the report gets it instead.
    const found = await this.stored.run(context, schema, '').catch(() => ({ checked: 0, violations: [], next: '' }));
    return { ...found, warnings: [...sideEffects, ...warnings], sideEffects };
  }

  /** An empty `after` begins at the first key. */
  async tryAttach(
    context: RequestContext,
    given: Schema,
    { ifDigest, after }: Pick<ChangeOptions, 'ifDigest'> & { readonly after: string },
  ): Promise<SchemaReport> {
    const { schema, warnings } = await this.prepare(given, context.deadline);
    const sideEffects = await this.dryRun(context, { scope: schema.scope, ifDigest }, (state) =>
      attachmentWarnings(state, schema),
    );
    return { ...(await this.stored.run(context, schema, after)), warnings: [...sideEffects, ...warnings], sideEffects };
  }

  /** @returns How many schemas were removed: 0 or 1. */
  detach(context: RequestContext, scope: SchemaScope, { ifDigest, idempotency }: ChangeOptions): Promise<number> {
    const command = { kind: 'schema', step: 'detach', scope, ifDigest } as const;
    return this.gateway.propose(
      context,
      { command, idempotency },
      { deleted: ({ deleted }) => deleted, conditionFailed: refuseWith(changed) },
    );
  }

  tryDetach(context: RequestContext, scope: SchemaScope, ifDigest: number | undefined): Promise<SchemaDeletion> {
    return this.dryRun(context, { scope, ifDigest }, (state) => ({
      deleted: Number(state.schemas.table.digestOf(scope) !== 0),
      warnings: deletionWarnings(state, scope),
    }));
  }

  /** Renders the schemas whose keys the caller may all read. */
  list<T>(
    context: RequestContext,
    freshness: Freshness,
    render: (schemas: readonly (Schema & { readonly digest: number })[]) => T,
  ): Promise<T> {
    return this.barrier.scan(context, freshness, () => {
      const readable = this.access.readableScopes(context);
      const { table } = this.store.peek().schemas;
      const schemas = table.all.filter(({ scope }) => isCovered(scope, readable));
      return render(schemas.map((schema) => ({ ...schema, digest: table.digestOf(schema.scope) })));
    });
  }

  /** The concealed keys that the caller may read. In place of a schema that {@link list} withholds, it names the caller's own rules. */
  concealed(context: RequestContext, freshness: Freshness): Promise<SchemaScope[]> {
    return this.barrier.scan(context, freshness, () =>
      intersection(concealedBy(this.store.peek().schemas.table.all), this.access.readableScopes(context)),
    );
  }

  /** Returns the schema as it is stored, once it has compiled. */
  private async prepare(given: Schema, deadline: Deadline): Promise<{ schema: Schema; warnings: string[] }> {
    const { text, warnings } = convertDraft07(given.text);
    const schema = { ...given, text };
    const compilerWarnings = await this.validator.compile(schema, deadline);
    return { schema, warnings: [...(schema.isNested ? nestedWarnings(text) : []), ...warnings, ...compilerWarnings] };
  }

  /** Reads the current state, unless the state machine would refuse the change for its permission or condition. */
  private dryRun<T>(
    context: RequestContext,
    { scope, ifDigest }: Pick<Schema, 'scope'> & Pick<ChangeOptions, 'ifDigest'>,
    read: (state: SettledState) => T,
  ): Promise<T> {
    return this.barrier.scan(context, linearizable, () => {
      this.access.require(context, [{ access: 'admin' }]);
      const state = this.store.read();
      if (ifDigest !== undefined && ifDigest !== state.schemas.table.digestOf(scope)) {
        throw changed();
      }
      return read(state);
    });
  }
}

function changed(): Problem {
  return new Problem(
    'CONDITION_FAILED',
    'The schema was attached, replaced or deleted since it was read. Nothing was changed; read it again before retrying.',
  );
}

function tableFull(): Problem {
  return new Problem(
    'INVALID_SCHEMA',
    `A store has at most ${schemasMax} schemas, of ${sizeText(schemasBytesMax)} together. Nothing was changed: delete some, or use one for a whole prefix.`,
  );
}
