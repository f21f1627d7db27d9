import { digestOf, isSecretOf } from '../../src/services/auth/credentials.js';
import { encodeCommand, KeyValueStore, rightsLevel, rootTokenId } from '../../src/state-machine/index.js';
import type { Command } from '../../src/state-machine/index.js';
import { command } from './command.js';
import { atMost, median } from './figures.js';
import { jwtRates } from './jwt-rates.js';

const secret = 's'.repeat(43);
const rulesPerToken = 10;
const checksPerRound = 100_000;
const warmUpRounds = 3;

/** What it costs to find out whose token a request has, and whether that allows a read by the last of its rules. */
export const rights = command({ tokens: 1000, rounds: 11 }, async ({ tokens, rounds }) => {
  const few = checkUs(storeWith(1), rounds);
  const many = checkUs(storeWith(tokens), rounds);
  const jwt = await jwtRates(rounds);
  return {
    tables: { 'a check': { '1 token': { us: few }, [`${tokens} tokens`]: { us: many } }, ...jwt.tables },
    goals: [
      atMost(3, `a check with ${tokens} tokens of ${rulesPerToken} rules, in us`, many),
      atMost(1.2, `a check with ${tokens} tokens: with one`, many / few),
      ...jwt.goals,
    ],
  };
});

function storeWith(tokens: number): KeyValueStore {
  const store = new KeyValueStore();
  const rules = Array.from({ length: rulesPerToken }, (_, rule) => ({ access: 'write', prefix: `${rule}/` }) as const);
  const actor = { tokenId: rootTokenId, tokenName: rootTokenId };
  const digest = digestOf(secret);
  const commands: Command[] = [
    { kind: 'level', level: rightsLevel, revisionBump: 0 },
    { kind: 'rights', step: 'root', digest, replaces: false },
  ];
  for (let token = 0; token < tokens; token += 1) {
    const [id, name] = [`t${token}`, `n${token}`];
    commands.push({ kind: 'rights', step: 'create', token: { id, name, digest, rules, endsMs: null } });
  }
  commands.forEach((each, index) => {
    store.apply({ index, timeMs: 0, data: encodeCommand({ idempotency: null, command: each, actor }) });
  });
  return store;
}

/** Median time of a check in microseconds. @throws Error if one is refused. */
function checkUs(store: KeyValueStore, rounds: number): number {
  const needs = [{ access: 'read', key: `${rulesPerToken - 1}/a` }] as const;
  const times = Array.from({ length: warmUpRounds + rounds }, () => {
    const sinceMs = performance.now();
    for (let check = 0; check < checksPerRound; check += 1) {
      const token = store.peek().auth.tokens.find('t0');
      const isIn = token !== undefined && isSecretOf(token.digest, secret);
      if (!isIn || store.peek().auth.refusal({ tokenId: token.id, tokenName: token.name }, needs) !== null) {
        throw new Error('the token is refused');
      }
    }
    return ((performance.now() - sinceMs) * 1000) / checksPerRound;
  });
  return median(times.slice(warmUpRounds));
}
