import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { patienceMs, until } from '../../../../test/support/eventually.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { endOf, program, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';
import { listJobs, RaftdbClient } from '../../../client/src/index.js';

let cluster: ProcessCluster;
let store: RaftdbClient;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1, quickBootstrap);
  store = new RaftdbClient({ endpoints: cluster.node('node01').url, timeoutMs: patienceMs });
});

afterAll(async () => {
  await store.close();
  await cluster.destroy();
});

function raftctl(command: string): Promise<Run> {
  return endOf(startIn(tmpdir(), command.split(' '), { RAFTDB_ENDPOINTS: cluster.node('node01').url }));
}

it('starts a run, and shows its replica and its error on one line', async () => {
  const options = { cron: '0 0 29 2 *', timeZone: 'UTC', attempts: 2, retryMs: 0, value: 'pod-7', ttl: '1h' };
  void store.schedule('jobs/report', { ...options, onError: () => undefined }, () => {
    throw new Error('No\npaper.\u001b[2J');
  });
  await until(async () => (await listJobs(store)).length === 1);
  expect(await raftctl('jobs run jobs/report')).toEqual({
    code: 0,
    out: 'Requested a run of jobs/report\n',
    errors: '',
  });
  await until(async () => (await listJobs(store)).some(({ run, holder }) => run?.status === 'failed' && holder));

  const [head, row, end] = (await raftctl('jobs')).out.split('\n').map((line) => line.split(/ {3,}/));
  expect([head, row, end]).toEqual([
    ['JOB', 'SCHEDULE', 'LAST RUN', 'STATUS', 'REPLICA', 'NEXT RUN', 'HOLDER', 'ERROR'],
    [
      ...['jobs/report', '0 0 29 2 * UTC', expect.stringMatching(/T\d\d:\d\d:\d\dZ$/), 'failed, attempt 2, manual'],
      ...['pod-7', expect.stringContaining('-02-29T00:00:00Z'), 'pod-7', 'No\\npaper.\\u001b[2J'],
    ],
    [''],
  ]);
  expect(JSON.parse((await raftctl('jobs -o json')).out)).toEqual(await listJobs(store));
});

it('fails a check for a job that is overdue or damaged, and says which', async () => {
  const ago = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString();
  await store.putMany({
    'a/late/job': { nextDueAt: ago(30) },
    'b/failing/job': { nextDueAt: ago(-30), owedSince: ago(90) },
    'c/damaged/job': 'paused',
  });
  expect(await raftctl('jobs a/ --check')).toMatchObject({ code: 0, errors: '' });
  expect(await raftctl('jobs b/')).toMatchObject({ code: 0, out: expect.stringContaining('overdue') });
  for (const [command, message] of Object.entries({
    'jobs a/ --check --grace 10m': /"a\/late" has been due since .* No replica holds it.*"a\/late\/"/,
    'jobs --check b/ -o json': /"b\/failing" has been due since/,
    'jobs c/ --check': /"c\/damaged" has an invalid record/,
  })) {
    expect(await raftctl(command)).toMatchObject({ code: 1, errors: expect.stringMatching(message) });
  }
});

it('shows a lost run and the time of a retry, and fails a check only for the former', async () => {
  const [dueAt, nextDueAt] = ['2030-01-01T02:00:00Z', '2999-01-01T02:00:00Z'];
  await store.putMany({
    'd/lost/job': { nextDueAt, run: { dueAt, status: 'running' } },
    'e/new/job': { nextDueAt, run: { dueAt, status: 'retrying', retryAt: '2030-01-01T02:01:00.250Z' } },
    'e/old/job': { nextDueAt, run: { dueAt, status: 'retrying' } },
  });
  expect(await raftctl('jobs d/ --check')).toEqual({
    code: 1,
    out: expect.stringContaining('Z   lost   '),
    errors: expect.stringContaining('"d/lost" has a lost run'),
  });
  expect(await raftctl('jobs e/ --check')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/retrying, retry due 2030-01-01T02:01:00Z .*\n.* retrying /),
  });
});

const retrying = {
  nextDueAt: '2999-01-01T02:00:00Z',
  run: { dueAt: '2030-01-01T02:00:00Z', status: 'retrying', retryAt: '2030-01-01T02:01:00Z' },
};

it('tells a script what its run waits for, and requests it', async () => {
  await store.put('f/script/job', retrying);
  expect(await raftctl('jobs run f/script')).toMatchObject({
    code: 0,
    errors: expect.stringMatching(
      /retry, which is due 2030-01-01T02:01:00Z.* runs once more.*No replica holds the job/s,
    ),
  });
  expect(await store.get('f/script/trigger')).toBe(true);
});

describeIf(hasProgram('script', ['-qec', 'true', '/dev/null']))('on a terminal', () => {
  it.each([
    ['no', '', undefined],
    ['yes', '', true],
    ['unasked', '--yes', true],
  ])('asks before it adds a run behind a retry (%s)', async (answer, flag, trigger) => {
    await store.put(`f/${answer}/job`, retrying);
    const command = `'${process.execPath}' '${program}' jobs run f/${answer} ${flag}`;
    const env = { PATH: process.env.PATH, HOME: tmpdir(), RAFTDB_ENDPOINTS: cluster.node('node01').url };
    const child = spawn('script', ['-qec', command, '/dev/null'], { env });
    child.stdin.write(`${answer}\n`);
    const { out } = await endOf(child);
    expect([/runs once more.*Type yes/s.test(out), await store.get(`f/${answer}/trigger`)]).toEqual([
      flag === '',
      trigger,
    ]);
  });
});

it.each([
  ['jobs none/', 0, 'No job begins with "none/"'],
  ['jobs none/ --check', 3, 'No job begins with "none/"'],
  ['jobs run report', 3, 'No job is named "report"'],
  ['jobs run jobs/report --check', 2, 'takes neither'],
  ['jobs --check --grace 5', 2, '--grace must be a duration with a unit'],
])('%s exits with %d', async (command, code, message) => {
  expect(await raftctl(command)).toEqual({ code, out: '', errors: expect.stringContaining(message) });
  expect(await store.count('report')).toBe(0);
});
