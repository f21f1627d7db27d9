import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { validFor } from '../../../src/raftd/subcommands/make-certificates.js';
import { Random } from '../../../src/shared/lib/random.js';
import { issueCertificate, makeAuthority } from '../../../src/platform/tls/issue-certificates.js';
import type { WatchedChange } from '../../support/watch/events.js';
import { WriteIndex } from '../../tools/chaos/checks/write-index.js';
import type { ChaosCluster } from '../../tools/chaos/cluster/chaos-cluster.js';
import type { ChaosNode } from '../../tools/chaos/cluster/chaos-node.js';
import type { Finding, Observation } from '../../tools/chaos/workload/observation.js';
import type { Recorder } from '../../tools/chaos/workload/recorder.js';
import { Follower } from '../../tools/chaos/watches/follower.js';
import { Ledger } from '../../tools/chaos/watches/ledger.js';
import type { Manner } from '../../tools/chaos/watches/manner.js';

type Sent = readonly [event: string, revision: number, ...changes: WatchedChange[]];

const everything: Manner = { keys: [], prefixes: ['a'], form: 'events', isInitial: false, hasPrevious: true };
const certificate = await issueCertificate(await makeAuthority('test', validFor(1)), ['localhost'], validFor(1));
const never = new AbortController().signal;

const begin: Sent = ['progress', 1];
/** Ends each test: whoever has it has taken everything before it. */
const last: Sent = ['progress', 9];
const first = put('a1', 2, { version: 1, createRevision: 2, previous: null });
const second = put('a1', 3, { version: 2, createRevision: 2, previous: 'v2' });
const end: WatchedChange = { type: 'delete', key: 'a1', reason: 'deleted', previous: 'v3' };
const again = put('a1', 5, { version: 1, createRevision: 5, previous: null });
const whole: readonly Sent[] = [
  begin,
  ['change', 2, first],
  ['change', 3, second],
  ['change', 4, end],
  ['change', 5, again],
];

const afterTest: (() => Promise<void>)[] = [];

afterEach(async () => {
  await Promise.all(afterTest.splice(0).map((close) => close()));
});

function put(key: string, revision: number, beside: Partial<WatchedChange>): WatchedChange {
  return { type: 'put', key, value: `v${revision}`, modRevision: revision, ...beside };
}

/** Lets a reader follow a node that sends these events, a list for each connection. @returns Places that it asked for. */
async function follow(
  connections: readonly (readonly Sent[])[],
  {
    ledger = new Ledger(),
    findings = [],
    unreadable = 0,
  }: { readonly ledger?: Ledger; readonly findings?: Finding[]; readonly unreadable?: number } = {},
): Promise<(string | null)[]> {
  const asked: (string | null)[] = [];
  const left = [...connections];
  let refusals = unreadable;
  const server = createServer(certificate, (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://node');
    if (pathname === '/key' && refusals > 0) {
      refusals -= 1;
      response.writeHead(503).end('{"code":"NO_LEADER"}');
      return;
    }
    if (pathname === '/key') {
      response.end('{"items":[],"next":null}');
      return;
    }
    asked.push(searchParams.get('since'));
    const events = left.shift() ?? [];
    response.writeHead(200).write([...events, ...(left.length === 0 ? [last] : [])].map(textOf).join(''));
    if (left.length > 0) {
      response.end();
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const node = { id: 'node01' } as unknown as ChaosNode;
  const follower = new Follower({
    name: 'r0',
    linkName: 'r0',
    ledger,
    manner: everything,
    pinned: null,
    random: new Random(1),
    cluster: { nodes: [node], clientPort: () => port } as unknown as ChaosCluster,
    recorder: { find: (finding: Finding) => findings.push(finding) } as unknown as Recorder,
  });
  follower.start();
  afterTest.push(async () => {
    await follower.stop();
    server.close();
  });
  await follower.reach(last[1], never);
  return asked;
}

function textOf([event, revision, ...changes]: Sent): string {
  const isPart = event === 'part';
  const data = JSON.stringify({
    revision,
    ...(isPart ? { more: true } : {}),
    ...(changes.length > 0 ? { changes } : {}),
  });
  return `${isPart ? '' : `id: ${revision}\n`}event: ${isPart ? 'change' : event}\ndata: ${data}\n\n`;
}

it('a reader that goes on after its last id has every change once', async () => {
  const findings: Finding[] = [];
  const other = put('a2', 5, { version: 1, createRevision: 5, previous: null });
  const cut: readonly Sent[] = [...whole.slice(0, 3), ['part', 4, end]];
  const rest: readonly Sent[] = [
    ['progress', 3],
    ['change', 4, end],
    ['part', 5, again],
    ['change', 5, other],
  ];
  expect(await follow([cut, rest], { findings })).toEqual([null, '3']);
  expect(findings).toEqual([]);
});

it('a reader that cannot read the keys of its beginning begins again', async () => {
  const findings: Finding[] = [];
  expect(await follow([whole, whole], { findings, unreadable: 1 })).toEqual([null, null]);
  expect(findings).toEqual([]);
});

it.each<[what: string, events: readonly Sent[], text: string]>([
  ['comes twice', [...whole, ['change', 5, again]], 'comes after 5'],
  ['comes too late', [begin, ['change', 3, first], ['change', 2, first]], 'comes after 3'],
  ['comes after a sign of progress beyond it', [begin, ['progress', 4], ['change', 3, first]], 'comes after 4'],
  ['comes before the place of the watch', whole.slice(1), 'before the event'],
  ['is of another key', [begin, ['change', 2, { ...first, key: 'b' }]], 'nobody asked'],
  ['has a wrong former value', [...whole.slice(0, 2), ['change', 3, { ...second, previous: 'v1' }]], 'follows'],
  ['takes an old key for a new one', [...whole.slice(0, 2), ['change', 3, { ...second, version: 1 }]], 'follows'],
  ['follows one that was left out', [begin, ['change', 3, second]], 'follows'],
])('a change that %s is found', async (_what, events, text) => {
  const findings: Finding[] = [];
  await follow([events], { findings });
  expect(findings.map((finding) => finding.text).join()).toContain(text);
});

it('a place is gone only where the history does not reach back to it', async () => {
  const findings: Finding[] = [];
  await follow([[begin, ['gone', 9]]], { findings });
  expect(findings.map(({ text }) => text).join()).toContain('the history reaches back to 1');
});

it('a change that one reader got and another one did not is found', async () => {
  const ledger = new Ledger();
  await follow([whole], { ledger });
  await follow([[begin, ['progress', 5]]], { ledger });
  expect(ledger.judge(new WriteIndex([])).filter(({ text }) => text.startsWith('r0 missed'))).toHaveLength(4);
});

it('an acknowledged write that no reader got is found', async () => {
  const ledger = new Ledger();
  await follow([[begin, ['progress', 5]]], { ledger });
  const operation = { op: 'put', process: 'c', key: 'a1', input: { value: 'v2' }, output: { revision: 2 } } as const;
  const write = { operation: { ...operation, outcome: 'ok', start: 0, end: 1 } } as Observation;
  expect(ledger.judge(new WriteIndex([write]))).toMatchObject([{ text: 'r0 did not get v2 of a1, revision 2' }]);
});
