import type { Operation } from '../../../../packages/client/src/index.js';
import type { Item } from '../../../../src/shared/protocol/answers.js';
import { bankPrefix, receiptKey } from '../checks/store/transaction-check.js';
import type { Program } from './program.js';

/** None is a prefix of another. */
const accounts = ['a', 'b', 'c', 'd', 'e'].map((name) => bankPrefix + name);

/** Of an account without a key, so that transfers go on after a restore or a rebuild. */
const openingBalance = 100;

const levels = ['stale', 'default', undefined] as const;

/** Moves units between accounts by transactions, and reads the accounts at every level and at past revisions. */
export function startTransfers(program: Program): void {
  program.repeatUntilQuiet(2000, () => transfer(program));
  program.repeatUntilQuiet(4000, () => readPast(program));
  program.repeat(30_000, () => readPast(program));
}

async function transfer(program: Program): Promise<void> {
  const { client, world } = program;
  const { dice, writes, transactions } = world;
  const signal = program.signal();
  const items = await list(program, signal);
  const stateOf = (key: string): Pick<Item<number>, 'key' | 'value' | 'modRevision'> =>
    items.find((item) => item.key === key) ?? { key, value: openingBalance, modRevision: 0 };
  const from = stateOf(dice.pick(accounts));
  const to = stateOf(dice.pick(accounts.filter((key) => key !== from.key)));
  const units = dice.range(0, from.value);
  const balances = [
    { key: from.key, value: from.value - units },
    { key: to.key, value: to.value + units },
  ];
  const conditions = [from, to].map(({ key, value, modRevision }) =>
    modRevision > 0 && dice.chance(0.5) ? { key, value } : { key, modRevision },
  );
  // Other transfers can outdate the conditions meanwhile.
  await program.sleep(dice.scale(10, 1000));
  await writes.track({ program, timeoutMs: undefined }, (receipt) => {
    const always: Operation[] = [
      { op: 'put', key: receiptKey, value: receipt },
      { op: 'list', prefix: bankPrefix },
    ];
    const then = [...balances.map((balance): Operation => ({ op: 'put', ...balance })), ...always];
    return transactions.track({ receipt, conditions, balances }, () =>
      client.txn({ if: conditions, then, else: always }, { signal }),
    );
  });
}

/** The receipt shows how fresh the listing is. */
async function list({ world, client, name }: Program, signal: AbortSignal): Promise<readonly Item<number>[]> {
  const level = world.dice.pick(levels);
  let items: readonly Item<number>[] = [];
  await world.reads.track({ who: name, key: receiptKey, level }, async () => {
    const page = await client.page<number>(bankPrefix, { level, signal });
    world.transactions.compare(name, { ...page, prefix: bankPrefix });
    ({ items } = page);
    return items.find(({ key }) => key === receiptKey)?.value;
  });
  return items;
}

async function readPast(program: Program): Promise<void> {
  const { world, client, name } = program;
  const { dice, epoch, transactions, report } = world;
  const revision = epoch.log.at(-dice.scale(1, epoch.log.length + 1))?.revision ?? 1;
  const options = { revision, level: dice.pick(levels), signal: program.signal() };
  const prefix = dice.chance(0.3) ? dice.pick(accounts) : bankPrefix;
  const items =
    prefix === bankPrefix
      ? (await client.page(prefix, options)).items
      : [await client.getItem(prefix, options)].filter((item) => item !== undefined);
  report.count('pastCompared');
  transactions.compare(name, { prefix, revision, items });
}
