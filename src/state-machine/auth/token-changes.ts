import { isOfSubject, isRevoked, revokedEndsMs } from '../../shared/rules/revoked-token.js';
import { rootTokenId, tokensMax } from '../commands/auth-commands.js';
import type { AuthCommand, AuthRefusal, Token } from '../commands/auth-commands.js';
import { unbindLevel } from '../commands/levels.js';
import type { TokenTable } from './token-table.js';

/**
 * The table after a command, or why the command is refused. Null if it only proposes a root token to a cluster that has one.
 */
export function changeTokens(
  table: TokenTable,
  command: AuthCommand,
  { revision, level }: { readonly revision: number; readonly level: number },
): TokenTable | AuthRefusal | null {
  switch (command.step) {
    case 'root':
      return table.hasRoot && !command.replaces ? null : withRoot(table, command.digest, revision);
    case 'create':
      return create(table, command.token, level);
    case 'change':
    case 'remove':
    case 'unbind':
      return changeOne(table, command, level);
    case 'require':
      return command.required && !table.hasRoot ? 'noRoot' : table.requiring(command.required);
    case 'expire':
      return remove(table, table.longEnded(command.nowMs), level);
  }
}

/** A new cluster with a root token requires tokens at once. The clients of an older one have none yet. */
function withRoot(table: TokenTable, digest: string, revision: number): TokenTable {
  const root: Token = { id: rootTokenId, name: rootTokenId, digest, rules: [{ access: 'admin' }], endsMs: null };
  const isNew = !table.hasRoot && revision === 0;
  return table.with(root).requiring(table.required || isNew);
}

/** A new token of a subject takes the place of its revoked one. */
function create(table: TokenTable, token: Token, level: number): TokenTable | AuthRefusal {
  const subject = level < unbindLevel ? null : subjectOf(token);
  const revoked =
    subject === null ? undefined : [...table.all()].find((each) => isRevoked(each) && subjectOf(each) === subject);
  const others = revoked === undefined ? table : table.without(revoked.id);
  if (others.size >= tokensMax) {
    return 'full';
  }
  return table.find(token.id) === undefined ? others.with(token) : 'taken';
}

function changeOne(
  table: TokenTable,
  command: Extract<AuthCommand, { id: string }>,
  level: number,
): TokenTable | AuthRefusal {
  const token = table.find(command.id);
  if (token === undefined) {
    return 'unknown';
  }
  if (command.id === rootTokenId) {
    return 'root';
  }
  if (command.step === 'change') {
    return level >= unbindLevel && isRevoked(token) ? 'unknown' : table.with({ ...token, rules: command.rules });
  }
  return command.step === 'unbind' ? table.without(token.id) : remove(table, [token], level);
}

/** A subject that lost its last token would get that of a group, which may allow more. So one stays, as a revoked one. */
function remove(table: TokenTable, tokens: readonly Token[], level: number): TokenTable {
  let rest = tokens.reduce((others, { id }) => others.without(id), table);
  if (level < unbindLevel || !tokens.some(isOfSubject)) {
    return rest;
  }
  const bound = new Set([null, ...Array.from(rest.all(), subjectOf)]);
  for (const token of tokens) {
    if (!bound.has(subjectOf(token))) {
      bound.add(subjectOf(token));
      rest = rest.with({ ...token, endsMs: revokedEndsMs });
    }
  }
  return rest;
}

/** Null unless the token is bound to a subject. The name of an issuer has no space. */
function subjectOf({ binding }: Token): string | null {
  return binding !== undefined && 'subject' in binding ? `${binding.issuer} ${binding.subject}` : null;
}
