import { rootTokenId, tokensMax } from '../commands/auth-commands.js';
import type { AuthCommand, AuthRefusal, Token } from '../commands/auth-commands.js';
import type { TokenTable } from './token-table.js';

type Step<Name extends AuthCommand['step']> = Extract<AuthCommand, { step: Name }>;

/**
 * The table after a command, or why the command is refused. Null if it only proposes a root token to a cluster that has one.
 *
 * @param revision - That of the keyspace.
 */
export function changeTokens(
  table: TokenTable,
  command: AuthCommand,
  revision: number,
): TokenTable | AuthRefusal | null {
  switch (command.step) {
    case 'root':
      return table.hasRoot && !command.replaces ? null : withRoot(table, command.digest, revision);
    case 'create':
      return create(table, command.token);
    case 'change':
    case 'remove':
      return changeOne(table, command);
    case 'require':
      return command.required && !table.hasRoot ? 'noRoot' : table.requiring(command.required);
    case 'expire':
      return table.longEnded(command.nowMs).reduce((rest, { id }) => rest.without(id), table);
  }
}

/** A new cluster with a root token requires tokens at once. The clients of an older one have none yet. */
function withRoot(table: TokenTable, digest: string, revision: number): TokenTable {
  const root: Token = { id: rootTokenId, name: rootTokenId, digest, rules: [{ access: 'admin' }], endsMs: null };
  const isNew = !table.hasRoot && revision === 0;
  return table.with(root).requiring(table.required || isNew);
}

function create(table: TokenTable, token: Token): TokenTable | AuthRefusal {
  if (table.size >= tokensMax) {
    return 'full';
  }
  return table.find(token.id) === undefined ? table.with(token) : 'taken';
}

function changeOne(table: TokenTable, command: Step<'change' | 'remove'>): TokenTable | AuthRefusal {
  const token = table.find(command.id);
  if (token === undefined) {
    return 'unknown';
  }
  if (command.id === rootTokenId) {
    return 'root';
  }
  return command.step === 'change' ? table.with({ ...token, rules: command.rules }) : table.without(command.id);
}
