import type { VNode } from 'preact';
import type { TokenInfo, TokenList, TokenRule } from 'raftdb-client';
import { formatTime } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { useRemembered } from '../session/use-remembered.js';
import { RowButton } from '../ui/dialog-host.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { TextInput } from '../ui/fields.js';
import { Icon } from '../ui/icon.js';
import { Empty, Loaded, Notice } from '../ui/notice.js';
import { PagedTable, Table } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';
import { CreateTokenDialog, useIdempotencyKey } from './create-token.js';

const columns = {
  Name: ({ name, binding }: TokenInfo): VNode => (
    <>
      <strong>{name}</strong>
      {binding && (
        <div class="muted">
          {binding.issuer}: {'group' in binding ? `group ${binding.group}` : binding.subject}
        </div>
      )}
    </>
  ),
  ID: ({ id }: TokenInfo): VNode => <code>{id}</code>,
  Permissions: ({ rules }: TokenInfo): VNode => (
    <ul class="rules">
      {rules.map((rule) => (
        <Rule rule={rule} />
      ))}
    </ul>
  ),
  Expires: ({ ends, revoked }: TokenInfo): VNode | string =>
    revoked ? (
      <span class="badge critical">revoked</span>
    ) : ends === null ? (
      'Never'
    ) : (
      <>
        {formatTime(ends)} {Date.parse(ends) <= Date.now() && <span class="badge critical">expired</span>}
      </>
    ),
};

export function TokensView(): VNode {
  const { identity, permissions } = useSession();
  if (identity !== null && permissions.isAdmin) {
    return <AllTokens />;
  }
  return (
    <>
      <h1>{identity ? 'Your token' : 'Tokens'}</h1>
      <section class="card">
        {identity ? (
          <Table label="Your token" rows={[identity]} keyOf={({ id }) => id} columns={columns} />
        ) : (
          <Empty icon="tokens" title="Sign in as an admin to manage tokens">
            If the cluster has no tokens yet, start its nodes with <code>--root-token-file</code> and sign in with the
            root token.
          </Empty>
        )}
      </section>
    </>
  );
}

function AllTokens(): VNode {
  const { client } = useSession();
  const [filter, setFilter] = useRemembered('Tokens filter');
  const poll = usePoll((signal) => client.request<TokenList>('GET', '/token?level=stale', { signal }), [], 5000);
  const Actions = (token: TokenInfo): VNode | false =>
    token.id !== 'root' && (
      <RowButton
        class="link danger"
        dialog={(close) => <RevokeDialog token={token} onRevoked={poll.refresh} onClose={close} />}
      >
        {token.revoked ? 'Unbind' : 'Revoke'}
        <span class="visually-hidden"> {token.name}</span>
      </RowButton>
    );
  return (
    <>
      <div class="row">
        <h1 class="grow">Tokens</h1>
        <TextInput
          label="Filter by name or ID"
          placeholder="Filter by name or ID"
          isLabelHidden
          value={filter}
          onValue={setFilter}
        />
        <DialogButton
          class="primary"
          dialog={(close) => <CreateTokenDialog onCreated={poll.refresh} onClose={close} />}
        >
          <Icon name="add" />
          New token
        </DialogButton>
      </div>
      <section class="card">
        <Loaded poll={poll}>
          {({ tokens }) => {
            const rows = tokens
              .filter(({ name, id }) => `${name} ${id}`.toLowerCase().includes(filter.trim().toLowerCase()))
              .sort((one, other) => one.name.localeCompare(other.name));
            return rows.length === 0 ? (
              <Empty icon="tokens" title="No tokens match" />
            ) : (
              <PagedTable
                key={filter}
                label="Tokens"
                rows={rows}
                keyOf={({ id }) => id}
                columns={{ ...columns, Actions }}
              />
            );
          }}
        </Loaded>
      </section>
    </>
  );
}

function Rule({ rule }: { readonly rule: TokenRule }): VNode {
  return (
    <li>
      <span class={`badge ${{ admin: 'warning', write: 'accent', read: 'neutral' }[rule.access]}`}>{rule.access}</span>{' '}
      {'key' in rule && (
        <>
          <span class="muted">key</span> <UserText text={rule.key} />
        </>
      )}
      {'prefix' in rule && (
        <>
          <span class="muted">{rule.prefix === '' ? 'all keys' : 'prefix'}</span> <UserText text={rule.prefix} />
        </>
      )}
    </li>
  );
}

function RevokeDialog({
  token,
  onRevoked,
  onClose,
}: Closable & { readonly token: TokenInfo; readonly onRevoked: () => Promise<void> }): VNode {
  const { client, identity } = useSession();
  const idempotencyKey = useIdempotencyKey(token.id);
  const run = async (): Promise<void> => {
    await client.request('DELETE', `/token/${encodeURIComponent(token.id)}${token.revoked ? '?unbind=true' : ''}`, {
      idempotencyKey,
    });
    onClose();
    await onRevoked();
  };
  if (token.revoked) {
    return (
      <Dialog title="Unbind subject" submit={{ label: 'Unbind subject', isDestructive: true, run }} onClose={onClose}>
        <p>
          The subject of <strong>{token.name}</strong> is locked out. Without this binding, it gets the permissions of
          its groups.
        </p>
      </Dialog>
    );
  }
  return (
    <Dialog title="Revoke token" submit={{ label: 'Revoke token', isDestructive: true, run }} onClose={onClose}>
      <p>
        Clients that use <strong>{token.name}</strong> (<code>{token.id}</code>) lose access at once. This cannot be
        undone.
      </p>
      {token.id === identity?.id && <Notice tone="warning" title="You are signed in with this token" />}
    </Dialog>
  );
}
