import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { CreatedToken, TokenRule } from 'raftdb-client';
import { whyRuleIsDoubtful } from '../../../../src/shared/rules/open-prefix.js';
import { useSession } from '../session/session.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Select, TextInput } from '../ui/fields.js';
import { ActionError } from '../ui/notice.js';
import { useAction } from '../ui/use-action.js';

interface RuleForm {
  readonly access: TokenRule['access'];
  /** All keys must be chosen explicitly: a forgotten prefix must not grant them. */
  readonly target: 'prefix' | 'literal' | 'key' | 'all';
  readonly name: string;
}

const blankRule: RuleForm = { access: 'read', target: 'prefix', name: '' };
const accesses = [
  ['read', 'Read'],
  ['write', 'Read and write'],
  ['admin', 'Admin'],
] as const;
const targets = [
  ['prefix', 'A prefix'],
  ['literal', 'A literal prefix'],
  ['key', 'One key'],
  ['all', 'All keys'],
] as const;

export function CreateTokenDialog({
  onCreated,
  onClose,
}: Closable & { readonly onCreated: () => Promise<void> }): VNode {
  const { client } = useSession();
  const [name, setName] = useState('');
  const [ttl, setTtl] = useState('');
  const [rules, setRules] = useState([blankRule]);
  const [created, setCreated] = useState<CreatedToken | null>(null);
  const body = { name: name.trim(), rules: rules.map(ruleOf), ttl: ttl.trim() || undefined };
  const idempotencyKey = useIdempotencyKey(JSON.stringify(body));
  const run = async (): Promise<void> => {
    rules.forEach(checkRule);
    setCreated(await client.request<CreatedToken>('POST', '/token', { body, idempotencyKey }));
    await onCreated();
  };
  if (created !== null) {
    return <SecretDialog created={created} onClose={onClose} />;
  }
  return (
    <Dialog
      title="New token"
      isDirty={rules.some((rule) => rule.name !== '')}
      submit={{ label: 'Create token', run }}
      onClose={onClose}
    >
      <div class="row fill">
        <TextInput label="Name" required value={name} onValue={setName} />
        <TextInput label="Time to live (optional)" placeholder="Such as 12h or 90d" value={ttl} onValue={setTtl} />
      </div>
      {rules.map((rule, index) => (
        <div class="row bottom fill" role="group" aria-label={`Rule ${index + 1}`}>
          <RuleFields
            rule={rule}
            onChange={(change) => {
              setRules(rules.with(index, { ...rule, ...change }));
            }}
          />
          {rules.length > 1 && (
            <button
              type="button"
              onClick={() => {
                setRules(rules.toSpliced(index, 1));
              }}
            >
              Remove
            </button>
          )}
        </div>
      ))}
      <div class="row">
        <button
          type="button"
          onClick={() => {
            setRules([...rules, blankRule]);
          }}
        >
          Add rule
        </button>
      </div>
    </Dialog>
  );
}

/** Stays the same while the request does, so that repeating it after an unknown outcome takes effect once. */
export function useIdempotencyKey(request: string): string {
  // A page on plain HTTP has no `crypto.randomUUID`.
  return useMemo(() => crypto.getRandomValues(new Uint32Array(4)).join('-'), [request]);
}

function ruleOf({ access, target, name }: RuleForm): TokenRule {
  if (access === 'admin') {
    return { access };
  }
  return target === 'key' ? { access, key: name } : { access, prefix: target === 'all' ? '' : name };
}

function checkRule({ access, target, name }: RuleForm): void {
  const reason = access !== 'admin' && target === 'prefix' ? whyRuleIsDoubtful(name) : null;
  if (reason !== null) {
    throw new Error(`${reason}, or choose "A literal prefix".`);
  }
}

function RuleFields({
  rule,
  onChange,
}: {
  readonly rule: RuleForm;
  readonly onChange: (change: Partial<RuleForm>) => void;
}): VNode {
  const hasTarget = rule.access !== 'admin';
  return (
    <>
      <Select
        label="Access"
        value={rule.access}
        options={accesses}
        onValue={(access) => {
          onChange({ access });
        }}
      />
      {hasTarget && (
        <Select
          label="Applies to"
          value={rule.target}
          options={targets}
          onValue={(target) => {
            onChange({ target });
          }}
        />
      )}
      {hasTarget && rule.target !== 'all' && (
        <TextInput
          label={rule.target === 'key' ? 'Key' : 'Prefix'}
          required
          value={rule.name}
          onValue={(name) => {
            onChange({ name });
          }}
        />
      )}
    </>
  );
}

/** A page on plain HTTP has no clipboard API, so the field also selects its text. */
function SecretDialog({ created, onClose }: Closable & { readonly created: CreatedToken }): VNode {
  const [isCopied, setCopied] = useState(false);
  const { error, run } = useAction();
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(created.token);
    setCopied(true);
  };
  return (
    <Dialog title="Token created" onClose={onClose}>
      <p>
        Copy the token of <strong>{created.name}</strong> now. It cannot be shown again.
      </p>
      <div class="row fill">
        <input
          class="grow"
          aria-label="Secret token"
          readOnly
          value={created.token}
          onFocus={(event) => {
            event.currentTarget.select();
          }}
        />
        {isSecureContext && (
          <button
            type="button"
            onClick={() => {
              run(copy);
            }}
          >
            {isCopied ? 'Copied' : 'Copy'}
          </button>
        )}
      </div>
      <ActionError error={error} />
    </Dialog>
  );
}
