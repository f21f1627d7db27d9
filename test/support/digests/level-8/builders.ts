import type { Actor, Command, Rule } from '../../../../src/state-machine/index.js';

export function keepAlive(...ids: number[]): Command {
  return { kind: 'lease', step: 'keepAlive', ids };
}

export function changeRules({ tokenId }: Actor, rules: readonly Rule[]): Command {
  return { kind: 'rights', step: 'change', id: tokenId, rules };
}

export function mayWrite(...prefixes: string[]): Rule[] {
  return prefixes.map((prefix) => ({ access: 'write', prefix }));
}
