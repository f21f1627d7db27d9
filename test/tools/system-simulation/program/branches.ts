import type { Operation, Transaction, TransactionCondition, Writer } from '../../../../packages/client/src/index.js';
import { dataPrefix } from '../checks/watch-check.js';
import type { Program } from './program.js';

const prefix = `${dataPrefix}branches/`;
const lock = 'locks/branches';

/** What the branches of a program can name. Most of it has ended. */
interface Material {
  readonly leases: string[];
  readonly fences: number[];
}

/**
 * Sends transactions whose branches have conditions, leases and operations of their own. Two attempts of one can therefore take
 * different branches, of which the store refuses only one.
 */
export function startBranches(program: Program): void {
  const { client, world } = program;
  const { dice } = world;
  const material: Material = { leases: [], fences: [] };
  program.repeatUntilQuiet(8000, async () => {
    const lease = await client.lease('3s', { signal: program.signal() });
    material.leases.push(lease.id);
    await program.sleep(dice.range(1, 3000));
    lease.stop();
  });
  program.repeatUntilQuiet(1000, () => transact(program, client, material));
  program.repeatUntilQuiet(6000, () =>
    client.lock(lock, { ttl: '3s', waitMs: 3000, signal: program.signal() }, (held) => {
      material.fences.push(held.fence);
      return transact(program, held, material);
    }),
  );
}

async function transact(program: Program, writer: Writer, material: Material): Promise<void> {
  const { writes, client, report } = program.world;
  try {
    await writes.track({ program, timeoutMs: undefined }, (receipt) =>
      writer.txn(drawTransaction(program, material, { receipt, depth: 0 }), { signal: program.signal() }),
    );
  } catch (error) {
    if (client.hasCode(error, 'LEASE_NOT_FOUND') && error.mayHaveHappened) {
      report.count('branchRefusedAfterSilence');
    }
    throw error;
  }
}

/** Every path through it writes the receipt once. Each depth has a key of its own, because a path may write a key only once. */
function drawTransaction(
  program: Program,
  material: Material,
  { receipt, depth }: { readonly receipt: string; readonly depth: number },
): Transaction {
  const { dice } = program.world;
  const key = `${prefix}flag${depth}`;
  const lease = (): string | undefined => dice.pick([undefined, ...material.leases.slice(-2)]);
  const conditions: TransactionCondition[] = [
    { key, exists: dice.chance(0.5) },
    { key, value: dice.chance(0.5) },
    { key, lease: lease() ?? null },
    ...material.fences.slice(-1).map((fence) => ({ lock, fence })),
  ];
  const drawBranch = (): Operation[] => [
    dice.pick<Operation>([
      { op: 'put', key, value: dice.chance(0.5), lease: lease() },
      { op: 'put', key, value: dice.chance(0.5), ttl: '2s' },
      { op: 'delete', key },
      { op: 'get', key },
    ]),
    depth === 0 && dice.chance(0.3)
      ? { op: 'txn', ...drawTransaction(program, material, { receipt, depth: 1 }) }
      : { op: 'put', key: `${prefix}receipt`, value: receipt, lease: lease() },
  ];
  return { if: [dice.pick(conditions)], then: drawBranch(), else: drawBranch() };
}
