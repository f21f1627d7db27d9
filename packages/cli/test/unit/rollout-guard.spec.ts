import { expect, it } from '@jest/globals';
import { Guard } from '../../src/rollout/guard.js';
import type { Release } from '../../src/rollout/plan.js';
import type { Announced, Observation, Pods } from '../../src/rollout/pods.js';

const settleMs = 15_000;
const restart = { podTemplate: 'new' };
const sized = (count: number): Pick<Release, 'members' | 'replicas'> => ({ members: count, replicas: count });

interface Case {
  /** One character per pod: `+` healthy, `-` down. */
  readonly health: string;
  readonly target: Partial<Release>;
  readonly deployed?: Partial<Release>;
  readonly observe?: (nowMs: number) => Observation;
  readonly recovery?: string;
  readonly assumesSecure?: boolean;
  readonly response?: Announced;
}

function up(health: string): Observation {
  const members = health
    .split('')
    .map((mark, ordinal) => ({ id: `db-${ordinal}`, voter: true, healthy: mark === '+' }));
  return { kind: 'up', cluster: { clusterId: 'ab.2-0f', members, commitIndex: 1, configurationIndex: 1 } };
}

/** Runs the guard in virtual time. @returns Its announcements, each with the time of its first sending. */
async function guard({
  health,
  target,
  deployed,
  observe,
  recovery = '',
  assumesSecure = false,
  response = 'accepted',
}: Case): Promise<Record<string, number>> {
  let [nowMs, count] = [0, health.length];
  const announced: Record<string, number> = {};
  const pods: Pods = {
    observe: () => Promise.resolve(observe?.(nowMs) ?? up(health.slice(0, count))),
    announce: (_id, { members, drainOnly }) => {
      announced[`${drainOnly ? 'drain' : 'resize'} ${members}`] ??= nowMs;
      count = drainOnly ? count : members;
      return Promise.resolve(response);
    },
  };
  const sleep = (ms: number): Promise<void> => {
    nowMs += ms;
    return Promise.resolve();
  };
  const release = { ...sized(count), httpPort: 1, podTemplate: 'old', storage: '8Gi', ...deployed };
  const plan = {
    name: 'db',
    domain: '',
    recovery,
    assumesSecure,
    approvedStorage: 'resized',
    allowHttp: true,
    settleMs,
    target: { ...release, ...target },
  };
  await new Guard(plan, release, { pods, log: () => undefined, now: () => nowMs, sleep }).run();
  return announced;
}

it.each(['+', '++', '+++', '++-', '-++++', '+-++-', '+++--'])('allows a rolling restart of %s', async (health) => {
  expect(await guard({ health, target: restart })).toEqual({ [`resize ${health.length}`]: settleMs });
});

it.each(['-++', '+-+', '-+++', '--+++', '+-+-+'])(
  'refuses a rolling restart of %s, but no other change',
  async (health) => {
    await expect(guard({ health, target: restart })).rejects.toThrow(/would cost the quorum.*--no-hooks/s);
    expect(await guard({ health, target: {} })).toEqual({ [`resize ${health.length}`]: 0 });
  },
);

it.each<[string, Partial<Case>, string]>([
  ['a restart while a pod is terminating', { observe: (ms) => up(ms < 5000 ? '+++' : '+-+') }, 'cost the quorum'],
  ['a restart while a pod flaps', { observe: (ms) => up(ms % 8000 < 4000 ? '+++' : '+-+') }, 'keep stopping'],
  ['what it cannot check', { observe: () => ({ kind: 'unknown', reason: 'timeout' }) }, 'cannot be checked: timeout'],
  ['a recovery beside a leader', { recovery: 'db-0:2:9:ab.2-0f' }, 'would split it'],
  [
    'stopping possible voters without a leader',
    { deployed: { members: 1 }, target: sized(1), observe: () => ({ kind: 'down' }) },
    'no leader',
  ],
  ['the default for a release of 0.8.0', { assumesSecure: true }, 'set secure: false'],
  ['the default for an open release', { assumesSecure: true, deployed: { secure: false } }, 'tls.mode: accept'],
  ['other storage', { target: { storage: '9Gi' } }, 'Resize volumes'],
  ['a scale-down without a leader', { target: sized(1), observe: () => ({ kind: 'down' }) }, 'no leader'],
  ['a scale-down to a pod that is down', { health: '-++', target: sized(1) }, 'db-0, which would remain'],
  ['a scale-down that a node has missed', { target: sized(1), response: 'failed' }, 'told to drain'],
  ['a scale-down whose members stay', { target: sized(1), observe: () => up('+++') }, 'has not removed'],
])('refuses %s', async (_what, change, reason) => {
  await expect(guard({ health: '+++', target: restart, ...change })).rejects.toThrow(reason);
});

it.each<[string, Partial<Case>, Record<string, number>]>([
  ['drains before it removes', { target: sized(1) }, { 'drain 1': 0, 'resize 1': settleMs }],
  [
    'goes by the members, not the ConfigMap',
    { deployed: { members: 1 }, target: sized(1) },
    { 'drain 1': 0, 'resize 1': settleMs },
  ],
  ['does not drain dead members', { health: '+++--', target: sized(3) }, { 'drain 3': 0, 'resize 3': 0 }],
  ['announces a scale-up', { target: sized(5) }, { 'resize 5': 0 }],
  ['allows the repair of a cluster that is down', { observe: () => ({ kind: 'down' }) }, {}],
  [
    'allows a resize that the chart has approved',
    { deployed: { storage: 'resized' }, target: { storage: '9Gi' } },
    { 'resize 3': 0 },
  ],
  [
    'allows the default for a secure release',
    { assumesSecure: true, deployed: { secure: true }, target: {} },
    { 'resize 3': 0 },
  ],
  ['ignores a used ticket', { recovery: 'db-0:2:9:ab', target: {} }, { 'resize 3': 0 }],
])('%s', async (_what, change, announced) => {
  expect(await guard({ health: '+++', target: restart, ...change })).toEqual(announced);
});
