import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { CopyError, copyKeys, copyLimits } from 'raftdb-client';
import { asFolder, nameAt } from '../../../../src/shared/rules/folders.js';
import { nextStepText } from '../lib/errors.js';
import { formatBytes, formatCount, plural } from '../lib/format.js';
import { hrefOf } from '../lib/route.js';
import { visibleText } from '../lib/visible-text.js';
import { useExposedScope } from '../schemas/concealment.js';
import { ScopeText } from '../schemas/scope.js';
import { useSession } from '../session/session.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Checkbox, TextInput } from '../ui/fields.js';
import { Notice } from '../ui/notice.js';
import type { Action } from '../ui/use-action.js';
import { useSteps } from '../ui/use-steps.js';
import { UserText } from '../ui/user-text.js';
import { NewNames } from './new-names.js';
import { drafts } from './editor/drafts.js';
import type { Selection } from './tree/key-tree.js';

type CopyProps = Selection & { readonly move: boolean };

/** Keep these mounted when the source is gone: the dialog may have yet to report on the move that removed it. */
export function CopyButtons({ disabled = false, ...source }: Selection & { readonly disabled?: boolean }): VNode {
  const { permissions } = useSession();
  const canMove = source.kind === 'key' ? permissions.canWrite(source.name) : permissions.canWritePrefix(source.name);
  const button = (move: boolean): VNode => (
    <DialogButton
      class="link"
      disabled={disabled}
      dialog={(close) => <CopyDialog {...source} move={move} onClose={close} />}
    >
      {move ? 'Move' : 'Copy'}
    </DialogButton>
  );
  return (
    <>
      {permissions.writablePlace('') !== null && button(false)}
      {canMove && button(true)}
    </>
  );
}

function CopyDialog({ kind, name, move, onClose }: CopyProps & Closable): VNode {
  const { client } = useSession();
  const [typed, setTyped] = useState(kind === 'folder' ? name.slice(0, -1) : name);
  const [overwrite, setOverwrite] = useState(false);
  const [inSteps, setInSteps] = useState(false);
  const steps = useSteps();
  const prefix = kind === 'folder';
  const named = nameAt({ from: name, to: typed });
  const to = prefix ? asFolder(named) : named;
  const run = async (): Promise<void> => {
    await steps.run((signal, report) =>
      copyKeys(client, {
        ...{ from: name, to, prefix, move, overwrite, inSteps, signal },
        onProgress: ({ done, total }) => {
          report(`${formatCount(done)} of ${plural(total, 'key')} done`);
        },
      }),
    );
    location.hash = hrefOf('keys', prefix ? { prefix: to } : { key: to });
    onClose();
  };
  const label = `${move ? 'Move' : 'Copy'} ${kind}`;
  return (
    <Dialog title={label} submit={{ label, isDisabled: to === name, run, remedy }} onClose={onClose}>
      <TextInput label="Destination" required={!prefix} value={typed} onValue={setTyped} />
      <p class="muted">
        Enter the new name, or end with a slash to {move ? 'move' : 'copy'} the {kind} into that folder.
      </p>
      {to !== name && <NewNames kind={kind} name={name} to={to} />}
      <Summary kind={kind} name={name} move={move} />
      <ExposureWarning kind={kind} name={name} to={to} />
      <Checkbox checked={overwrite} onChecked={setOverwrite}>
        Overwrite keys that exist at the destination. They then expire if their source does.
      </Checkbox>
      {prefix && (
        <Checkbox checked={inSteps} onChecked={setInSteps}>
          Allow several steps for a larger folder. Clients see it partly done, and it stays so if interrupted.
        </Checkbox>
      )}
      {steps.progress}
    </Dialog>
  );
}

function Summary({ kind, name, move }: CopyProps): VNode {
  const keysMax = move ? copyLimits.moveKeysMax : copyLimits.copyKeysMax;
  const hasDraft = [...drafts.keys()].some((key) => (kind === 'key' ? key === name : key.startsWith(name)));
  return (
    <p>
      This {move ? 'moves' : 'copies'} <UserText text={name} /> in one atomic step
      {kind === 'folder' && `, up to ${keysMax} keys and ${formatBytes(copyLimits.bytesMax)}`}. Leases and remaining
      TTLs carry over; history and schemas do not. {hasDraft && <strong>Your unsaved edits are not included.</strong>}
    </p>
  );
}

function ExposureWarning({ kind, name, to }: Selection & { readonly to: string }): VNode | null {
  const exposed = useExposedScope(kind === 'key' ? { key: name } : { prefix: name }, to);
  return exposed === undefined ? null : (
    <Notice tone="warning" title="A concealed value will be visible at the destination">
      To keep it concealed, first attach a schema with writeOnly to <ScopeText scope={exposed} />.
    </Notice>
  );
}

function remedy({ error }: Action): VNode {
  return <>{error instanceof CopyError && adviceFor(error)}</>;
}

function adviceFor({ reason, cause }: CopyError): string {
  if (reason === 'partial') {
    return visibleText(`${nextStepText(cause)} To finish, allow overwriting and repeat.`);
  }
  const advice: Partial<Record<typeof reason, string>> = {
    exists: 'Choose another destination, or allow overwriting.',
    tooLarge: 'Allow several steps to go ahead.',
  };
  return `Nothing was changed. ${advice[reason] ?? ''}`;
}
