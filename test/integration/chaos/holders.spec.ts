import { describe, expect, it } from '@jest/globals';
import {
  checkCandidates,
  checkJobs,
  checkOverlaps,
  checkPeriods,
  idleUsages,
} from '../../tools/chaos/holders/checks.js';
import { observeWork } from '../../tools/chaos/holders/observe-work.js';
import { usages } from '../../tools/chaos/holders/reports.js';
import type { PeriodicCall, Work } from '../../tools/chaos/holders/reports.js';
import { nowMs, periodMs, timeoutMs } from '../../tools/chaos/holders/settings.js';

function work(startMs: number, trustedUntilMs: number | null, rest: Partial<Work> = {}): Work {
  const holder = { app: 'c3', usage: 'lock()', lock: 'a', fence: 1 } as const;
  return { kind: 'work', ...holder, startMs, trustedUntilMs, endMs: trustedUntilMs ?? 99, wasTold: false, ...rest };
}

/** Times are in periods. */
function call(called: number, ran: number | null, rest: Partial<PeriodicCall> = {}): PeriodicCall {
  const calledMs = [called * periodMs, called * periodMs] as const;
  const times = { calledMs, ranMs: ran === null ? null : ran * periodMs, endMs: ((ran ?? called) + 0.3) * periodMs };
  return { kind: 'call', app: 'c3', ...times, isResolved: true, ...rest };
}

describe('overlaps', () => {
  it.each<[string, number, Work[]]>([
    ['work in turns', 0, [work(10, 20), work(0, 10)]],
    ['work under different locks', 0, [work(0, 10), work(5, 15, { lock: 'b' })]],
    ['work that runs on after it was told', 0, [work(0, 10, { endMs: 30, wasTold: true }), work(15, 25)]],
    ['work that was told from the start', 0, [work(0, 10), work(5, null)]],
    ['work that was told too late', 1, [work(0, 10, { wasTold: true }), work(9, 15, { fence: 2 })]],
    ['parallel work with one fence', 1, [work(0, 10), work(0, 5)]],
    ['two turns within a long one that is reported last', 2, [work(1, 2), work(3, 4), work(0, 10)]],
  ])('%s gives %i findings', (_name, count, works) => {
    expect(checkOverlaps(works)).toHaveLength(count);
  });

  it('work that nobody stops is trusted for its whole duration', async () => {
    const { startMs, trustedUntilMs } = await observeWork(new AbortController().signal, 30);
    expect(trustedUntilMs).toBeGreaterThanOrEqual(startMs + 30);
  });

  it('work in a stalled process is not trusted beyond the moment at which its signal was due', async () => {
    const lost = new AbortController();
    const observed = observeWork(lost.signal, Infinity);
    setTimeout(() => {
      lost.abort();
    }, 50);
    const dueMs = nowMs() + 50;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    expect((await observed).trustedUntilMs ?? 0).toBeLessThan(dueMs);
  });
});

describe('jobs', () => {
  it.each([
    ['jobs in turns', 0, 'step a 9,beat b,beat b,step a 9,exit a,step b 10,step b 10,'],
    ['a job whose raftctl is starved', 0, 'step a 9,beat a,beat a,step b 10,beat b,beat b,beat a,step a 9,exit a'],
    ['a job that its raftctl lets run', 1, 'step a 9,step b 10,beat a,beat a,step a 9,step a 9'],
    ['a child program that outlives raftctl', 1, 'step a 9,exit a,step b 10,step a 9'],
  ])('the journal of %s gives %i findings', (_name, count, journal) => {
    expect(checkJobs(journal.split(','))).toHaveLength(count);
  });
});

describe('candidates', () => {
  it.each([
    ['a former leader', 1, true, 0],
    ['a standby', 1, false, 2 * timeoutMs],
    ['a candidate whose first request fails', 0, false, timeoutMs],
  ])('the resignation of %s gives %i findings', (_name, count, hasLed, stoodMs) => {
    expect(checkCandidates([{ kind: 'resignation', app: 'c3', reason: '', hasLed, stoodMs }])).toHaveLength(count);
  });
});

describe('periods', () => {
  const rejected = { isResolved: false };

  it.each<[string, string[], PeriodicCall[]]>([
    ['one run in each period', [], [call(0, 0.1), call(0, null), call(1, null), call(1, 1.1)]],
    ['a period without the store', [], [call(0, 0.1), call(1, null, rejected), call(2, 2.1)]],
    ['a second run after a rejected one', [], [call(0, 0.1, rejected), call(0, 0.5)]],
    ['no second run after a rejected one', [], [call(0, 0.1, rejected), call(0, null)]],
    ['one run for calls that piled up', [], [call(0, 2.1), call(2, null)]],
    ['a call that stalled into the next period', [], [call(0, 0.9, { calledMs: [0, 0.8 * periodMs] }), call(1, null)]],
    ['no run after a late one', ['period skipped'], [call(0, 0.8), call(1, null), call(2, 2.1)]],
    ['no run at all', ['period skipped'], [call(0, null)]],
    ['a delayed call that runs again', ['period run twice'], [call(0, 0.1), call(0, 1.5)]],
  ])('%s gives %j', (_name, checks, calls) => {
    expect(checkPeriods(calls).map(({ check }) => check)).toEqual(checks);
  });
});

it('a usage is idle until it has done trusted work since the given moment', () => {
  expect(idleUsages([work(1, 9), work(6, null)], 5)).toEqual(usages);
  expect(idleUsages([work(6, 7)], 5)).toEqual(usages.slice(1));
});
