import { describe, expect, it } from '@jest/globals';
import { readRecover, readRestore } from './offline-commands.js';
const bump = 1_000_000_000;

describe('a command line that restores', () => {
  it.each<[string, readonly string[], unknown]>([
    ['of a start', ['-id', 'n1', 'restore'], null],
    [
      'without a number',
      ['restore', 'f', '-id', 'n1', 'd'],
      { request: { file: 'f', bump, allowsOpen: false }, args: ['-id', 'n1', 'd'] },
    ],
    [
      'with a number',
      ['restore', 'f', '--bump-revision', '5', 'd'],
      { request: { file: 'f', bump: 5, allowsOpen: false }, args: ['d'] },
    ],
    [
      'into an open cluster',
      ['restore', 'f', '--allow-open', 'd'],
      { request: { file: 'f', bump, allowsOpen: true }, args: ['d'] },
    ],
    [
      'with it inline',
      ['restore', 'f', 'd', '-bump-revision=5'],
      { request: { file: 'f', bump: 5, allowsOpen: false }, args: ['d'] },
    ],
  ])('%s', (_what, args, expected) => {
    expect(readRestore(args)).toEqual(expected);
  });

  it.each<[string, readonly string[], RegExp]>([
    ['no file', ['restore'], /takes the file of a backup first/],
    ['a flag in place of the file', ['restore', '-id', 'n1'], /takes the file of a backup first/],
    ['no number', ['restore', 'f', '--bump-revision'], /takes a whole number/],
    ['a number of 0', ['restore', 'f', '--bump-revision=0', 'd'], /takes a whole number/],
    ['a fraction', ['restore', 'f', '--bump-revision=1.5', 'd'], /takes a whole number/],
  ])('with %s is refused', (_what, args, words) => {
    expect(() => readRestore(args)).toThrow(words);
  });
});

const [n1, n2] = [
  { id: 'n1', httpAddr: 'host-01:8091' },
  { id: 'n2', httpAddr: '[::1]:8092' },
];

describe('a command line that recovers', () => {
  it.each<[string, readonly string[], unknown]>([
    ['of a start', ['-id', 'recover', 'd'], null],
    ['with one member', ['recover', '--keep', 'n1=host-01:8091', 'd'], { keep: [n1], args: ['-id', 'n1', 'd'] }],
    ['with it inline', ['recover', 'd', '-keep=n1=host-01:8091'], { keep: [n1], args: ['-id', 'n1', 'd'] }],
    [
      'with several',
      ['recover', '-keep', 'n1=host-01:8091,n2=[::1]:8092', 'd'],
      { keep: [n1, n2], args: ['-id', 'n1', 'd'] },
    ],
    [
      'with the name of the first',
      ['recover', '-id', 'n1', '-keep', 'n1=host-01:8091', 'd'],
      { keep: [n1], args: ['-id', 'n1', 'd'] },
    ],
  ])('%s', (_what, args, expected) => {
    const read = readRecover(args);
    expect(read === null ? null : { keep: read.request.keep, args: read.args }).toEqual(expected);
  });

  it.each<[string, readonly string[], number]>([
    ['by default', ['recover', '--keep', 'n1=host-01:8091', 'd'], bump],
    ['as it says', ['recover', '--bump-revision=7', '--keep', 'n1=host-01:8091', 'd'], 7],
  ])('raises the revision %s', (_what, args, expected) => {
    expect(readRecover(args)).toMatchObject({ request: { bump: expected }, args: ['-id', 'n1', 'd'] });
  });

  it.each<[string, readonly string[]]>([
    ['--bump-revision takes a whole number', ['recover', '--bump-revision', 'all', '--keep', 'n1=host-01:8091', 'd']],
    ['needs the remaining members', ['recover', 'd']],
    ['takes NAME=HOST:PORT', ['recover', 'd', '--keep']],
    ['takes NAME=HOST:PORT', ['recover', '--keep', 'n1', 'd']],
    ['takes NAME=HOST:PORT', ['recover', '--keep', 'n1=host-01:70000', 'd']],
    ['takes NAME=HOST:PORT', ['recover', '--keep', 'n1=0.0.0.0:8091', 'd']],
    ['takes NAME=HOST:PORT', ['recover', '--keep', 'n 1=host-01:8091', 'd']],
    ['takes NAME=HOST:PORT', ['recover', '--keep', 'n1=host-01:8091,', 'd']],
    ['twice', ['recover', '--keep', 'n1=host-01:8091,n1=host-02:8091', 'd']],
    ['twice', ['recover', '--keep', 'n1=host-01:8091,n2=host-01:8091', 'd']],
    ['must belong to that node, not to n2', ['recover', '-id=n2', '--keep', 'n1=host-01:8091', 'd']],
  ])('%s', (words, args) => {
    expect(() => readRecover(args)).toThrow(words);
  });
});
