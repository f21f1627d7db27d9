import { expect, test } from '@jest/globals';
import { isInVersion, rowsOf } from '../../../scripts/bench/wide/feature.js';
import { Inputs } from '../../../scripts/bench/wide/inputs.js';
import { gives } from '../../../scripts/bench/wide/job.js';
import type { Job } from '../../../scripts/bench/wide/job.js';
import { wideTable } from '../../../scripts/bench/wide/table.js';
import type { MeasuredRow } from '../../../scripts/bench/wide/table.js';
import { paces, takeTurns } from '../../../scripts/bench/wide/turns.js';
import type { Timing } from '../../../scripts/bench/wide/turns.js';

const timing = (...rates: number[]): Timing => ({ turns: rates.map((perSecond) => ({ perSecond })) });

function row(name: string, ...pairs: [way?: Timing, reference?: Timing][]): MeasuredRow {
  return {
    name,
    reference: 'gateway',
    etcd: undefined,
    pairs: pairs.map(([way, reference], place) => ({ build: place === 0 ? 'new' : 'old', way, reference })),
  };
}

test('failed rows come first and have no figures, and the others follow from the worst ratio', () => {
  const table = wideTable([
    row('fast', [timing(30), timing(10)]),
    row('slow', [timing(5), timing(10)]),
    row('wrong', [{ ...timing(1000), failure: 'a key is missing' }, timing(10)]),
    row('wrong reference', [timing(10), { turns: [], failure: 'refused' }]),
  ]);
  expect(Object.keys(table)).toEqual(['wrong', 'wrong reference', 'slow', 'fast']);
  expect(table.wrong).toEqual({ ratio: 'FAILED' });
  expect(table.slow).toMatchObject({ ratio: 0.5, ms: '200', 'its ms': '100' });
});

test('another build has its own ratio, and a dash for a feature that it lacks', () => {
  const reference = timing(40, 400, 40);
  const table = wideTable([
    row('both', [timing(20, 200, 30), reference], [timing(10, 100, 10), reference]),
    row('new', [timing(10), timing(10)], []),
  ]);
  expect(table.both).toMatchObject({ ratio: 0.5, 'ratio of old': 0.25, 'to old': '2.00 (2.00-3.00)' });
  expect(table.new).toMatchObject({ ratio: 1, 'ratio of old': '-', 'to old': '-' });
  expect(['0.8.0', '0.9.0', '0.10.0'].map((each) => isInVersion({ since: '0.9.0' }, each))).toEqual([
    false,
    true,
    true,
  ]);
});

test('an interface has a row only if it has a reference', () => {
  const way = (): Job => gives(1, () => Promise.resolve(1));
  const ways = { REST: way, proxy: way, raftctl: way, 'start + REST': way };
  const references = (etcd: object): string[] =>
    rowsOf({ name: 'get', pace: paces.call, ways, etcd }).map(({ name, reference }) => `${name}: ${reference}`);
  expect(references({})).toEqual(['get, proxy: REST', 'get, raftctl: start + REST']);
  expect(references({ gateway: way, etcdctl: way })).toEqual([
    'get, REST: gateway',
    'get, proxy: REST',
    'get, raftctl: etcdctl',
  ]);
});

test('turns alternate after a warm-up that does not count, and a wrong result ends only its own job', async () => {
  let order = '';
  const entrants = ['a', 'b', 'wrong'].map((name) => ({
    timing: timing(),
    open: () => gives(1, () => Promise.resolve(((order += name[0] ?? ''), name.length))),
  }));
  await takeTurns(entrants, { warmUps: 1, turns: 2, turnMs: 0 });
  expect(order).toBe('wba' + 'ab' + 'ba');
  expect(entrants.map((each) => [each.timing.turns.length, 'failure' in each.timing])).toEqual([
    [2, false],
    [2, false],
    [0, true],
  ]);
});

test('a seed fixes keys, values and sizes, and another changes them a little', () => {
  const folderOf = (seed: number) => new Inputs(seed).folder('keys', 1000);
  const [one, other] = [folderOf(1), folderOf(2)];
  expect(folderOf(1)).toEqual(one);
  expect(other.prefix).not.toBe(one.prefix);
  expect(other.last[1]).not.toBe(one.last[1]);
  expect(other.entries.length).not.toBe(one.entries.length);
  expect([one, other].every(({ entries }) => entries.length >= 960 && entries.length <= 1000)).toBe(true);
});
