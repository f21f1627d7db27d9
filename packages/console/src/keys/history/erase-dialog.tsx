import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Cluster, Erased } from 'raftdb-client';
import { surveyErase } from '../../../../../src/shared/protocol/erase-progress.js';
import type { EraseSurvey } from '../../../../../src/shared/protocol/erase-progress.js';
import { keyEraseLevel } from '../../../../../src/shared/rules/erase-level.js';
import { sentence } from '../../lib/format.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { Loaded, Notice } from '../../ui/notice.js';
import { UserText } from '../../ui/user-text.js';

export function EraseDialog({ name, onClose }: Closable & { readonly name: string }): VNode {
  const { client } = useSession();
  const [erased, setErased] = useState<Erased>();
  const cluster = usePoll((signal) => client.request<Cluster>('GET', '/cluster', { signal }), [], null);
  const run = async (): Promise<void> => {
    setErased(await client.erase(name));
  };
  if (erased !== undefined) {
    return (
      <Dialog title="Erase history" onClose={onClose}>
        <Progress erased={erased} />
      </Dialog>
    );
  }
  const submit = { label: 'Erase', isDestructive: true, isDisabled: cluster.data === undefined, run };
  return (
    <Dialog title="Erase history" submit={submit} onClose={onClose}>
      <p>
        This removes all earlier values of <UserText text={name} /> from the history and from the disks of all members.
        It cannot be undone.
      </p>
      <p>
        <strong>A current value stays</strong>, so overwrite or delete it first. Backups and copies keep the values.
      </p>
      <Loaded poll={cluster}>
        {({ level }) =>
          level < keyEraseLevel && (
            <Notice tone="warning" title="Other keys lose their history too">
              At feature level {level}, an erase discards the history of all keys before the last change of this one.
            </Notice>
          )
        }
      </Loaded>
    </Dialog>
  );
}

function Progress({ erased: { index, known } }: { readonly erased: Erased }): VNode {
  const { client } = useSession();
  const finished = useMemo(() => new Set<string>(), []);
  const poll = usePoll(() => surveyErase(client, index, finished), [], 1000);
  return (
    <>
      {known === false ? (
        <Notice tone="warning" title="This key is unknown">
          It does not exist, and has no change in the history. Check its spelling.
        </Notice>
      ) : (
        <p>The earlier values can no longer be read.</p>
      )}
      <Loaded poll={poll}>{(survey) => <Members {...survey} />}</Loaded>
    </>
  );
}

function Members({ state, unfinished, remnants }: EraseSurvey): VNode {
  if (state === 'settled' && unfinished.length === 0) {
    return <Notice tone="good" title="Every member has removed them from its files" />;
  }
  return (
    <Notice
      tone={state === 'working' ? 'neutral' : 'warning'}
      title={`They may still be in the files of ${unfinished.join(', ') || 'the members'}`}
    >
      {state !== 'settled' && <p>A member that runs finishes by itself, also if you close this dialog.</p>}
      {remnants.map(({ member, detail }) => (
        <p>
          {member}: {sentence(detail)}
        </p>
      ))}
    </Notice>
  );
}
