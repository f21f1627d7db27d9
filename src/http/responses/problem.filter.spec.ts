import type { ArgumentsHost } from '@nestjs/common';
import { Logger } from '@nestjs/common';
import type { HttpAdapterHost } from '@nestjs/core';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { InvariantViolation } from '../../shared/lib/assert.js';
import type { HttpResponse } from './http-response.js';
import { ProblemFilter } from './problem.filter.js';

/** Hands `exception` to the filter as Nest does; null where nothing was answered. */
function responseTo(exception: unknown, state: { isGone?: boolean } = {}): HttpResponse | null {
  let sent: HttpResponse | null = null;
  const request = {
    id: 'request-1',
    method: 'GET',
    url: '/key/private',
    is404: false,
    routeOptions: { url: '/key/*' },
  };
  const reply = { raw: { headersSent: false, destroyed: state.isGone === true }, request };
  const http = { getRequest: () => request, getResponse: () => reply };
  const httpAdapter = { reply: (_reply: unknown, response: HttpResponse) => (sent = response) };
  const filter = new ProblemFilter({ httpAdapter } as unknown as HttpAdapterHost);
  filter.catch(exception, { switchToHttp: () => http } as unknown as ArgumentsHost);
  return sent;
}

afterEach(() => {
  jest.restoreAllMocks();
});

describe('a failure of the node', () => {
  test('is logged with its place, in under 1 KiB, and not with what the client sent', () => {
    const log = jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
    const error = new Error(`${'sent by a client '.repeat(100)}\r\n[fake] log line`);
    expect(responseTo(error)).toMatchObject({ status: 500 });
    const line = String(log.mock.calls[0]?.[0]);
    expect(line).toMatch(/^GET \/key\/\* failed \(request-1\): Error: sent by a client/);
    expect(line).toContain('problem.filter.spec');
    expect(line).not.toMatch(/private|fake/);
    expect(line.length).toBeLessThan(1000);
  });

  test('that breaks an invariant is answered and then stops the process', () => {
    jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
    const later = jest.spyOn(globalThis, 'setImmediate').mockImplementation((() => undefined) as never);
    const violation = new InvariantViolation('next follows match');
    expect(responseTo(violation)).toMatchObject({ status: 500 });
    const thrower = later.mock.calls[0]?.[0] as () => void;
    expect(thrower).toThrow(violation);
  });

  test('is not told to a client that went away, nor logged', () => {
    const log = jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
    expect(responseTo(new Error('aborted'), { isGone: true })).toBeNull();
    expect(log).not.toHaveBeenCalled();
  });

  test('may be thrown as anything', () => {
    jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
    for (const thrown of [undefined, null, 'text', { code: 1 }]) {
      expect(responseTo(thrown)).toMatchObject({ status: 500 });
    }
  });
});
