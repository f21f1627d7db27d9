import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { BACKLOG_CHARACTERS_MAX, lostLines } from './stdio-errors.js';
import { createLogger } from './node-logger.js';

let printed = '';

function logger(logFormat: 'auto' | 'json' | 'pretty'): ReturnType<typeof createLogger> {
  printed = '';
  const take = (text: unknown): boolean => {
    printed += String(text);
    return true;
  };
  jest.spyOn(process.stdout, 'write').mockImplementation(take);
  jest.spyOn(process.stderr, 'write').mockImplementation(take);
  return createLogger({ id: 'node02', logFormat, logLevel: 'info' });
}

afterEach(() => {
  jest.restoreAllMocks();
});

it('a line of JSON says which node it is of, when, and how important it is', () => {
  const log = logger('json');
  log.log('it leads', 'Cluster');
  log.warn('it waits', 'Cluster');
  log.debug('not shown', 'Cluster');
  const lines = printed.trimEnd().split('\n');
  const [first] = lines.map((line) => JSON.parse(line) as { readonly time: string; readonly timestamp: number });
  expect(Date.parse(first?.time ?? '')).toBe(first?.timestamp);
  expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
    {
      level: 'info',
      nodeId: 'node02',
      pid: process.pid,
      timestamp: expect.any(Number),
      time: expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/),
      message: 'it leads',
      context: 'Cluster',
    },
    expect.objectContaining({ level: 'warn', nodeId: 'node02', message: 'it waits' }),
  ]);
});

it('a line for people says it too, without colours where nobody looks', () => {
  logger('pretty').log('it leads', 'Cluster');
  expect(printed).toMatch(/^\[node02\] \d+ {2}- \d{4}-\d\d-\d\dT[\d:]{8}\.\d{3}Z +LOG \[Cluster\] it leads\n$/);
});

it('what Nest says of itself at every start is left out', () => {
  logger('json').log('RaftModule dependencies initialized', 'InstanceLoader');
  expect(printed).toBe('');
});

it('errors and their stacks are dropped while their reader stalls, and counted when it is back', () => {
  const log = logger('pretty');
  const backlog = { value: BACKLOG_CHARACTERS_MAX, configurable: true };
  Object.defineProperty(process.stderr, 'writableLength', backlog);
  log.error('first', 'Error\n    at here:1:1', 'Http');
  log.error('second');
  Reflect.deleteProperty(process.stderr, 'writableLength');
  expect(printed).toBe('');
  process.stderr.emit('drain');
  expect(printed).toContain('number of missing lines: 2');
});

describe('a log that could not be written', () => {
  const missing = 'number of missing lines: ';

  it('says once how many lines are missing', async () => {
    const log = logger('pretty');
    lostLines.stdout.record();
    lostLines.stdout.record();
    log.log('first');
    log.log('second');
    await setImmediate();
    log.log('third');
    const lines = printed.trimEnd().split('\n');
    expect(lines[0]).toContain(missing);
    expect(lines.map((line) => line.split(' ').at(-1))).toEqual(['2', 'first', 'second', 'third']);
  });

  it('says so only when it can be written again', async () => {
    const log = logger('pretty');
    lostLines.stdout.record();
    log.log('first');
    // Neither the sentence nor the line behind it found a reader.
    lostLines.stdout.record();
    lostLines.stdout.record();
    await setImmediate();
    printed = '';
    log.log('second');
    expect(printed).toContain(`${missing}2`);
    await setImmediate();
  });
});
