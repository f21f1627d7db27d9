import { beforeEach, describe, expect, it } from '@jest/globals';
import { printable, ThrottledLogger } from './throttled-logger.js';

let nowMs: number;
let lines: string[];
let log: ThrottledLogger;

beforeEach(() => {
  nowMs = 0;
  lines = [];
  log = new ThrottledLogger(
    { log: (line) => lines.push(`info ${line}`), warn: (line) => lines.push(`warn ${line}`) },
    { now: () => nowMs },
  );
});

describe('ThrottledLogger', () => {
  it('writes one line of a kind a minute, and then says how many it left out', () => {
    log.sometimes('warn', 'kind', 'it happened');
    log.sometimes('warn', 'kind', 'it happened');
    nowMs = 59_999;
    log.sometimes('warn', 'kind', 'it happened');
    log.sometimes('log', 'other', 'something else');
    expect(lines).toEqual(['warn it happened', 'info something else']);

    nowMs = 60_000;
    log.sometimes('warn', 'kind', 'it happened');
    expect(lines.at(-1)).toBe('warn it happened (and 2 times since the last line)');
  });

  it('writes one line, whatever another node has put into it', () => {
    log.sometimes('warn', 'kind', 'n1\nready\u001b[2J');
    log.waiting('subject', 'n2\r\nready');

    expect(lines).toEqual(['warn n1 ready [2J', 'info n2 ready']);
  });

  it('keeps lines short', () => {
    log.sometimes('warn', 'kind', 'x'.repeat(5000));

    expect(lines[0]?.length).toBeLessThan(1024);
  });

  it('writes a line about each subject when its state changes', () => {
    log.onChange('log', 'a waits', { subject: 'a' });
    log.onChange('log', 'b waits', { subject: 'b' });
    log.onChange('log', 'a waits', { subject: 'a' });
    log.onChange('warn', 'a is down: ETIMEDOUT', { subject: 'a', state: 'down' });
    log.onChange('warn', 'a is down: ECONNREFUSED', { subject: 'a', state: 'down' });
    log.forget('b');
    log.onChange('log', 'b waits', { subject: 'b' });
    expect(lines).toEqual(['info a waits', 'info b waits', 'warn a is down: ETIMEDOUT', 'info b waits']);
  });

  it('warns of what is still waited for after ten seconds, once', () => {
    log.waiting('a', 'a starts');
    nowMs = 9999;
    log.waiting('a', 'a starts');
    expect(lines).toEqual(['info a starts']);

    nowMs = 10_000;
    log.waiting('a', 'a starts');
    log.waiting('a', 'a starts');
    expect(lines).toEqual(['info a starts', 'warn a starts']);
  });
});

describe('printable', () => {
  it('shows a name as it is, and nothing that could pass for another line or a command of the terminal', () => {
    expect(printable('node-01')).toBe('"node-01"');
    expect(printable('a"b\\c\n\u001b[31m\u202eé')).toBe('"a?b?c??[31m??"');
    expect(printable('x'.repeat(100))).toBe(`"${'x'.repeat(64)}..."`);
  });
});
