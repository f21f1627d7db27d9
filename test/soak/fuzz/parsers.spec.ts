import { expect, test } from '@jest/globals';
import { checkBackup, checkCommand, checkJson, checkSnapshot, checkTransactionBody } from '../../tools/fuzz/parsers.js';
import { loadSnapshot, snapshotOf } from '../../tools/fuzz/replicas.js';
import { forSeeds, fuzzTimeoutMs } from '../../tools/fuzz/seeds.js';
import { Session } from '../../tools/fuzz/session.js';

test(
  'each parser refuses damaged input with its own error, or returns something usable',
  async () => {
    expect(await forSeeds('parsers', 3, checkParsers)).toBeGreaterThan(0);
  },
  fuzzTimeoutMs,
);

/** A short session provides the commands and the state that are damaged. */
async function checkParsers(seed: number): Promise<void> {
  const { inputs, node, replicas } = await Session.run(seed, 120, { valueBytesMax: 1024, bodyBytesMax: 2048 });
  const snapshot = snapshotOf(node.store);
  const scratch = loadSnapshot(node.store.snapshot());
  for (let round = 0; round < 80; round += 1) {
    checkTransactionBody(inputs);
    checkSnapshot(inputs.random, snapshot);
    await checkBackup(inputs.random, node.store);
    for (let input = 0; input < 10; input += 1) {
      checkJson(inputs);
      checkCommand(inputs.random, inputs.oneOf(replicas.log), scratch);
    }
  }
}
