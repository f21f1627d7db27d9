import { afterEach, expect, jest, test } from '@jest/globals';
import { encodeText } from '../../shared/lib/bytes.js';
import { Deadline } from '../context/request-context.js';
import { inlineEngine } from './inline-engine.js';
import { Validator } from './validator.js';

afterEach(() => {
  jest.restoreAllMocks();
});

/** A validator whose engine exceeds its second in each call with the value `slow`, and once for `paused`. */
function start() {
  let [nowMs, wasPaused] = [0, false];
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const calls: string[] = [];
  const engine = inlineEngine();
  const validator = new Validator(engine);
  jest.spyOn(engine, 'check').mockImplementation((_schema, candidates) => {
    const call = candidates.map(({ json }) => json).join();
    const exceeds = call.includes('slow') || (call.includes('paused') && !wasPaused);
    calls.push(call);
    wasPaused = true;
    nowMs += exceeds ? 1000 : 1;
    return call === 'broken'
      ? Promise.reject(new Error('no thread'))
      : Promise.resolve(exceeds ? null : candidates.map(() => null));
  });
  const check = async (text: string, json: string) => {
    const schema = { scope: { key: 'k' }, isNested: false, text };
    const [violation] = await validator.check(schema, [{ key: 'k', value: encodeText(json) }], new Deadline(60_000));
    return violation === null ? null : violation?.rule;
  };
  return { calls, check };
}

test('concurrent values share a call, and only one that also exceeds the limit alone is refused', async () => {
  const { calls, check } = start();
  expect(await Promise.all(['paused', '1', 'slow', '2'].map((json) => check('a', json)))).toEqual([
    null,
    null,
    'limit',
    null,
  ]);
  expect(calls).toEqual(['paused', 'paused', '1,slow,2', '1', 'slow', '2']);
});

test('a value waits for only one call of a costly schema', async () => {
  const { calls, check } = start();
  await Promise.all([check('a', 'slow'), check('a', 'slow'), check('b', '1')]);
  expect(calls.indexOf('1')).toBe(1);
});

test('a failure of the engine accepts no value, and the next one is checked', async () => {
  const { check } = start();
  await expect(check('a', 'broken')).rejects.toThrow('no thread');
  expect(await check('a', '1')).toBeNull();
});
