import { useState } from 'preact/hooks';
import type { SchemaReport, SchemaScope } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { useAction } from '../ui/use-action.js';
import type { Action } from '../ui/use-action.js';
import { joined } from './report.js';
import type { SchemaDraft, SchemaEdit } from './schema-drafts.js';
import { SchemaWrites } from './schema-writes.js';
import type { Consent, Obstacle } from './schema-writes.js';

/** The result of the last dry run or save. */
type Outcome =
  Obstacle | { readonly kind: 'tried' | 'saved'; readonly edit: SchemaEdit; readonly report: SchemaReport };

interface SchemaActions extends Omit<Action, 'run'> {
  readonly outcome: Outcome | null;
  readonly clear: () => void;
  readonly discard: () => void;
  readonly dryRun: () => void;
  /** Continues the report of the outcome. */
  readonly checkMore: (after: string) => void;
  readonly save: (consent: Consent) => void;
}

/** What the form does with a draft. @param reload - Reads the attached schema again. */
export function useSchemaActions(scope: SchemaScope, draft: SchemaDraft, reload: () => Promise<void>): SchemaActions {
  const writes = new SchemaWrites(useSession().client, scope);
  const { isBusy, error, run } = useAction();
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const { edit } = draft;
  const clear = (): void => {
    setOutcome(null);
  };
  const discard = (): void => {
    run(() => {
      clear();
      draft.discard();
    });
  };
  const dryRun = (): void => {
    run(async () => {
      clear();
      setOutcome({ kind: 'tried', edit, report: await writes.dryRun(edit) });
    });
  };
  const checkMore = (after: string): void => {
    run(async () => {
      if (outcome !== null && 'report' in outcome) {
        setOutcome({ ...outcome, report: joined(outcome.report, await writes.dryRun(outcome.edit, after)) });
      }
    });
  };
  const save = (consent: Consent): void => {
    run(async () => {
      clear();
      const result = await writes.save(edit, consent);
      await reload();
      if (result.kind === 'saved') {
        draft.discard();
      }
      setOutcome(result.kind === 'saved' ? { ...result, edit } : result);
    });
  };
  return { isBusy, error, outcome, clear, discard, dryRun, checkMore, save };
}
