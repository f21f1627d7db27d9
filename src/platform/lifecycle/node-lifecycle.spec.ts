import { beforeEach, describe, expect, test } from '@jest/globals';
import { NodeLifecycle } from './node-lifecycle.js';

const failure = new Error('the disk failed');
let lifecycle: NodeLifecycle;

beforeEach(() => {
  lifecycle = new NodeLifecycle();
});

test('a node joins, waits for its storage and reloads', () => {
  for (const phase of ['joining', 'running', 'storageUnavailable', 'running', 'starting', 'running'] as const) {
    lifecycle.enter(phase);
    expect([lifecycle.phase, lifecycle.isActive]).toEqual([phase, true]);
  }
});

test.each(['joining', 'running'] as const)('a running node that enters the phase %s has a bug', (phase) => {
  lifecycle.enter('running');
  expect(() => {
    lifecycle.enter(phase);
  }).toThrow('broken invariant');
});

describe.each([
  [
    'stopping',
    () => {
      lifecycle.onModuleDestroy();
    },
  ],
  [
    'failed',
    () => {
      lifecycle.fail(failure);
    },
  ],
])('in the phase %s', (phase, end) => {
  test('a start that was under way cannot continue', () => {
    end();
    expect(() => {
      lifecycle.enter('running');
    }).toThrow('aborted');
    expect(lifecycle.phase).toBe(phase);
  });

  test('earlier and later signals are aborted', () => {
    const earlier = lifecycle.createSignal();
    expect(earlier.aborted).toBe(false);
    end();
    expect([earlier.aborted, lifecycle.createSignal().aborted]).toEqual([true, true]);
  });

  test('a request to restart is ignored', async () => {
    end();
    lifecycle.requestRestart({ kind: 'rejoin', instanceId: 'a' });
    expect(await Promise.race([lifecycle.whenRestartRequested, Promise.resolve('pending')])).toBe('pending');
  });
});

test('supervised work fails the node, which keeps that first failure through its shutdown', async () => {
  await lifecycle.supervise(Promise.reject(failure));
  lifecycle.onModuleDestroy();
  lifecycle.fail(new Error('a consequence'));
  expect([lifecycle.phase, lifecycle.failure]).toEqual(['failed', failure]);
  expect(await lifecycle.whenFailed).toBe(failure);
});

test('during a shutdown, aborted work is no failure but a failed disk is', async () => {
  lifecycle.onModuleDestroy();
  await lifecycle.supervise(Promise.reject(new Error('aborted')));
  expect(lifecycle.phase).toBe('stopping');
  lifecycle.fail(failure);
  expect(lifecycle.phase).toBe('failed');
});
