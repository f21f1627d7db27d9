import type { TokenInfo, TokenRule } from '../../../../src/shared/protocol/tokens.js';
import { tableOf } from './table.js';

export function tokenTable(tokens: readonly TokenInfo[]): ReturnType<typeof tableOf> {
  const columns = [
    'ID',
    'NAME',
    'PERMISSIONS',
    'EXPIRES',
    ...(tokens.some(({ binding }) => binding) ? ['BOUND TO'] : []),
  ];
  const rows = tokens.map(({ id, name, rules, ends, binding, revoked }) => {
    const bound = binding && `${binding.issuer} ${'group' in binding ? `group ${binding.group}` : binding.subject}`;
    return [id, name, rules.map(ruleText).join(', '), revoked ? 'revoked' : ends, bound ?? null].slice(
      0,
      columns.length,
    );
  });
  return tableOf(columns, rows);
}

/** A prefix is quoted as for a shell. */
export function ruleText(rule: TokenRule): string {
  if (rule.access === 'admin') {
    return 'admin';
  }
  const quoted = (text: string): string => (/^[\w./:-]+$/.test(text) ? text : JSON.stringify(text));
  return 'key' in rule ? `${rule.access} key ${quoted(rule.key)}` : `${rule.access} ${quoted(rule.prefix)}`;
}
