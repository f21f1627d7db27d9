import { encodeText } from '../../../src/shared/lib/bytes.js';
import type { Random } from '../../../src/shared/lib/random.js';
import { conflictOf } from '../../../src/state-machine/index.js';
import type { Operation, Transaction, TransactionCondition } from '../../../src/state-machine/index.js';
import { pick } from '../../support/draw.js';
import { randomKey, randomPrefix } from '../../support/state-machine/commands.js';
import type { CommandMix } from '../../support/state-machine/commands.js';

const values = ['1', '2', '"a"', '{"a":[1,null]}', `"${'x'.repeat(300)}"`];
const numbers = ['createRevision', 'modRevision', 'version'] as const;

/** A valid transaction: none of its keys is written twice. */
export function randomTransaction(random: Random, mix: CommandMix, depth = 1): Transaction {
  for (;;) {
    const transaction = {
      if: several(random, 3, () => randomCondition(random, mix)),
      then: several(random, 5, () => randomOperation(random, mix, depth)),
      else: several(random, 3, () => randomOperation(random, mix, depth)),
    };
    if (conflictOf(transaction) === null) {
      return transaction;
    }
  }
}

function randomCondition(random: Random, mix: CommandMix): TransactionCondition {
  const key = randomKey(random, mix);
  if (random.chance(0.3)) {
    return { key, field: 'value', is: random.chance(0.5) ? '=' : '!=', value: encodeText(pick(random, values)) };
  }
  const number = random.chance(0.5) ? 0 : random.between({ from: 0, until: 300 });
  return { key, field: pick(random, numbers), is: pick(random, ['=', '!=', '<', '>'] as const), number };
}

function randomOperation(random: Random, mix: CommandMix, depth: number): Operation {
  const draw = random.fraction();
  if (draw < 0.4) {
    return { op: 'put', key: randomKey(random, mix), value: encodeText(pick(random, values)) };
  }
  if (draw < 0.55) {
    return { op: 'delete', key: randomKey(random, mix) };
  }
  if (draw < 0.57) {
    return { op: 'deletePrefix', prefix: randomPrefix(random) };
  }
  if (draw < 0.75) {
    return { op: 'get', key: randomKey(random, mix) };
  }
  if (draw < 0.85 || depth > 3) {
    const after = random.chance(0.5) ? null : randomKey(random, mix);
    const limit = random.between({ from: 1, until: 20 });
    return { op: 'list', prefix: randomPrefix(random), after, limit, keysOnly: random.chance(0.5) };
  }
  return { op: 'txn', ...randomTransaction(random, mix, depth + 1) };
}

function several<Item>(random: Random, most: number, draw: () => Item): Item[] {
  return Array.from({ length: random.between({ from: 0, until: most + 1 }) }, draw);
}
