import type { VNode } from 'preact';
import { hrefOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { DialogButton } from '../ui/dialog.js';
import { RemoveDialog } from './remove-dialog.js';
import { useSchemaDraft } from './schema-drafts.js';
import { SchemaFields } from './schema-fields.js';
import { SchemaForm } from './schema-form.js';
import type { SchemaProps } from './schema-form.js';
import { ScopeText } from './scope.js';

export function SchemaPanel(props: SchemaProps): VNode {
  const { scope, attached, onWritten } = props;
  const { permissions } = useSession();
  const draft = useSchemaDraft(scope, attached);
  const onRemoved = async (): Promise<void> => {
    draft.discard();
    await onWritten();
    location.hash = hrefOf('schemas');
  };
  return (
    <section class="card padded stack">
      <div class="row bottom">
        <div class="breadcrumbs grow">
          <a href={hrefOf('schemas')}>All schemas</a>
          <h2>
            Schema for <ScopeText scope={scope} />
          </h2>
        </div>
        {!attached && permissions.isAdmin && <span class="badge neutral">not attached</span>}
        {attached && permissions.isAdmin && (
          <DialogButton
            class="link danger"
            dialog={(close) => (
              <RemoveDialog attached={attached} onRemoved={onRemoved} onConflict={onWritten} onClose={close} />
            )}
          >
            Remove schema
          </DialogButton>
        )}
      </div>
      {permissions.isAdmin ? (
        <SchemaForm {...props} draft={draft} />
      ) : (
        <>
          {attached && <SchemaFields scope={scope} edit={draft.edit} readOnly onChange={draft.change} />}
          <p class="muted">
            {attached ? 'Only an admin can change a schema.' : 'There is none that your token can read.'}
          </p>
        </>
      )}
    </section>
  );
}
