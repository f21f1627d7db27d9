import type { ReadOptions } from '../../../../packages/client/src/index.js';
import type { DeletionPage, History } from '../../../../src/shared/protocol/answers.js';
import { PastReadCheck } from '../checks/past-read-check.js';
import type { Covers } from '../cluster/retention.js';
import type { Program } from './program.js';
import { drawRevision, vaultKeys, vaultPrefixes } from './vault.js';

type Level = ReadOptions['level'];

const levels = ['stale', 'default', undefined, undefined] as const;

/** Reads the past of the vault in every way. */
export function startPastReads(program: Program): void {
  const { dice } = program.world;
  const read = (): Promise<void> => dice.pick([get, count, history, deletions])(program, dice.pick(levels));
  program.repeatUntilQuiet(700, read);
  program.repeatUntilQuiet(1000, () => list(program, dice.pick(levels)));
  program.repeat(10_000, read);
}

async function get(program: Program, level: Level): Promise<void> {
  const { world, client, name } = program;
  const [key, revision] = [world.dice.pick(vaultKeys), drawRevision(world)];
  const covers: Covers = (other) => other === key;
  const check = new PastReadCheck(world, `the get of ${key} by ${name}`, level);
  const item = await client
    .getItem(key, { revision, level, signal: program.signal() })
    .catch(check.onFailure.bind(check, covers, revision));
  check.onKeys(covers, revision, item === undefined ? [] : [item]);
}

async function count(program: Program, level: Level): Promise<void> {
  const { world, client, name } = program;
  const [prefix, revision] = [world.dice.pick(vaultPrefixes), drawRevision(world)];
  const covers: Covers = (key) => key.startsWith(prefix);
  const check = new PastReadCheck(world, `the count of ${prefix} by ${name}`, level);
  const found = await client
    .count(prefix, { revision, level, signal: program.signal() })
    .catch(check.onFailure.bind(check, covers, revision));
  check.onKeys(covers, revision, found);
}

/** Pauses between its pages, so that writes and erases overtake it. */
async function list(program: Program, level: Level): Promise<void> {
  const { world, client, name } = program;
  const { dice, report } = world;
  const [prefix, revision, { retention }] = [dice.pick(vaultPrefixes), drawRevision(world), world.epoch];
  const isAffected = (keys: Covers): boolean => revision < retention.erasedBelow(keys);
  for (let after: string | undefined; ;) {
    const from = after ?? '';
    const remains: Covers = (key) => key.startsWith(prefix) && key > from;
    const check = new PastReadCheck(world, `the page of ${prefix} after "${from}" by ${name}`, level);
    if (after !== undefined && isAffected((key) => key.startsWith(prefix))) {
      report.count(isAffected(remains) ? 'eraseAheadOfListing' : 'eraseBehindListing');
    }
    const { items, next } = await client
      .page(prefix, { revision, level, after, pageSize: dice.range(1, 2), signal: program.signal() })
      .catch(check.onFailure.bind(check, remains, revision));
    check.onKeys((key) => remains(key) && key <= (next ?? key), revision, items);
    if (next === null || !program.isRunning) {
      return;
    }
    after = next;
    await program.sleep(dice.scale(100, 4000));
  }
}

async function history(program: Program, level: Level): Promise<void> {
  const { world, name } = program;
  const key = world.dice.pick(vaultKeys);
  const check = new PastReadCheck(world, `the history of ${key} by ${name}`, level);
  check.onHistory(key, await request<History>(program, `/key/${key}?history=true`, level));
}

async function deletions(program: Program, level: Level): Promise<void> {
  const { world, name } = program;
  const prefix = world.dice.pick(vaultPrefixes);
  const check = new PastReadCheck(world, `the deleted keys of ${prefix} by ${name}`, level);
  check.onDeletions(prefix, await request<DeletionPage>(program, `/key?prefix=${prefix}&deleted=true`, level));
}

function request<Body>(program: Program, path: string, level: Level): Promise<Body> {
  const query = `&limit=1000&level=${level ?? 'consistent'}`;
  return program.client.request<Body>('GET', path + query, { signal: program.signal() });
}
