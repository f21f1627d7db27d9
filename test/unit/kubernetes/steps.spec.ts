import { expect, it } from '@jest/globals';
import { readOptions } from '../../tools/kubernetes/options.js';
import { Steps } from '../../tools/kubernetes/steps.js';
import type { Report } from '../../tools/kubernetes/writer/protocol.js';

const work = (): Promise<void> => Promise.resolve();

function seeing(report: Partial<Report>): Steps {
  const whole = {
    acknowledged: 9,
    total: 9,
    lost: [],
    pauseMs: 2000,
    pauseDetail: 'until noon',
    errors: [],
    ...report,
  };
  return new Steps({ check: () => Promise.resolve(whole) }, 2000, () => undefined);
}

it('a planned step fails on a loss, an error or a long pause', async () => {
  expect(await seeing({}).planned('', work)).toBe(9);
  await expect(seeing({ lost: [8] }).planned('', work)).rejects.toThrow('1 acknowledged writes are lost');
  await expect(seeing({ errors: ['refused'] }).planned('', work)).rejects.toThrow('writes failed: refused');
  await expect(seeing({ pauseMs: 2001 }).planned('', work)).rejects.toThrow('paused for 2001 ms, until noon');
});

it('a fault may pause writes, and only a disaster may lose recent ones', async () => {
  expect(await seeing({ pauseMs: 9000 }).fault('', work)).toBe(9);
  await expect(seeing({ lost: [8] }).fault('', work)).rejects.toThrow('lost');
  expect(await seeing({ lost: [5] }).disaster('', 5, work)).toBe(9);
  await expect(seeing({ lost: [4] }).disaster('', 5, work)).rejects.toThrow('lost');
});

it.each([[[]], [['--context=']]])('the suite refuses to start without a context: %j', (args) => {
  expect(() => readOptions([...args, '--image=raftdb:test'])).toThrow('--context');
});
