import { expect, it } from '@jest/globals';
import { standbysOf } from './standbys.js';

it.each([
  ['', [], 'none'],
  ['', ['copier'], 'none'],
  ['', ['east'], 'asynchronous'],
  ['copier', ['copier', 'east'], 'asynchronous'],
  ['copier', ['copier'], 'none'],
  ['ANY 1 (copier, "East")', ['copier', 'east'], 'synchronous'],
  ['*', ['east'], 'synchronous'],
  ['east', ['east', 'west'], 'synchronous'],
  ['east', ['west'], 'synchronous'],
])('a server that awaits %j, with the receivers %j, has standbys of the kind %s', (awaited, names, kind) => {
  const receivers = names.map((name) => ({ name, isStandby: name !== 'copier' }));
  expect(standbysOf({ awaited, receivers })).toBe(kind);
});
