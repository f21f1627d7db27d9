import { expect, it } from '@jest/globals';
import { additionIn, additionText, faultInStep } from '../../tools/chaos/locks/counter.js';
import { Renewals } from '../../tools/chaos/locks/renewals.js';
import { Tenure } from '../../tools/chaos/locks/tenure.js';
import { checkFences, checkHandovers, handoversOf } from '../../tools/chaos/locks/turns.js';
import type { Course } from '../../tools/chaos/locks/turns.js';

const quiet: Course = { renewedMs: () => 0, ledMs: ({ from, until }) => until - from, termsBegun: () => 0 };
const first = { fence: 5, turn: 'c0.1-1', atMs: 1000 };
const next = { fence: 9, turn: 'c1.1-1', atMs: 8000 };

function checksOf(course: Partial<Course>, atMs = next.atMs): string[] {
  const handovers = handoversOf([first, { ...next, atMs }], { ...quiet, ...course });
  return checkHandovers(handovers).map(({ check }) => check);
}

it('a step of the counter is right if it adds one under a fence that is no smaller', () => {
  const addition = { count: 4, name: 'c0.1-2', fence: 7 };
  expect(additionIn(additionText(addition))).toEqual(addition);
  expect(faultInStep(additionIn(null), { count: 1, name: 'c0.1-1', fence: 7 })).toBeNull();
  expect(faultInStep(addition, { count: 5, name: 'c0.1-3', fence: 7 })).toBeNull();
  expect(faultInStep(addition, { count: 4, name: 'c1.1-3', fence: 8 })).toMatch('an addition is lost');
  expect(faultInStep(addition, { count: 5, name: 'c1.1-3', fence: 6 })).toMatch('a fence did not hold');
});

it('a holder counts its time from the sending of what was acknowledged', () => {
  const tenure = new Tenure({ fence: 1, lease: '1', ttlMs: 3000, waitedMs: 500 }, 100);
  expect(tenure.leftMs(3500)).toBe(100);
  tenure.renewed(1000);
  expect(tenure.leftMs(3500)).toBe(500);
  tenure.renewed(200);
  expect(tenure.leftMs(4000)).toBe(0);
});

it('a lock that has no next holder in time is found', () => {
  expect(checksOf({}, 7000)).toEqual([]);
  expect(checksOf({})).toEqual(['time without a holder']);
});

it('a lock may stay longer with a holder that lived on, without a leader, and after a change of the leader', () => {
  expect(checksOf({ renewedMs: () => 2000 })).toEqual([]);
  expect(checksOf({ ledMs: () => 6000 })).toEqual([]);
  expect(checksOf({ termsBegun: () => 1 })).toEqual([]);
});

it('a keepalive without an answer counts until nothing can be on its way any more', () => {
  const renewals = new Renewals();
  const lastOf = (turn: string, until = 9000): number => renewals.lastOf(turn, until, (moment) => moment + 5000);
  renewals.note('c0.1-1', 'sent', 100);
  renewals.note('c0.1-1', 'renewed', 120);
  renewals.ended('c0.1', 900);
  expect(lastOf('c0.1-1')).toBe(120);
  renewals.note('c0.1-2', 'sent', 1000);
  renewals.ended('c0.1', 1010);
  expect(lastOf('c0.1-2')).toBe(6010);
  expect(lastOf('c0.1-2', 1000)).toBe(0);
  renewals.note('c1.1-1', 'sent', 1000);
  renewals.note('c1.1-1', 'refused', 1020);
  expect(lastOf('c1.1-1')).toBe(0);
});

it('a fence that does not grow, or that two requests get, is found', () => {
  const holdings = [first, next];
  const grant = { turn: first.turn, fence: 5, sentMs: 900, answeredMs: 1010 };
  const later = { turn: next.turn, fence: 9, sentMs: 1020, answeredMs: 8010 };
  expect(checkFences([grant, later], holdings)).toEqual([]);
  expect(checkFences([grant, { ...later, fence: 5 }], holdings)).toHaveLength(2);
  expect(checkFences([{ ...grant, sentMs: 8020, answeredMs: 8030 }, later], holdings)).toHaveLength(1);
});
