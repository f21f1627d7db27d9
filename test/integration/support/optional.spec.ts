import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { describeIf, hasProgram, mayRun } from '../../support/optional.js';

it('a suite whose program is missing is reported as skipped, and its body does not run', () => {
  const skip = jest.spyOn(it, 'skip').mockImplementation(() => undefined);
  const body = jest.fn<() => void>();

  describeIf(false)('a suite', body);

  expect(skip.mock.calls.map(([name]) => name)).toEqual(['a suite']);
  expect(body).not.toHaveBeenCalled();
  skip.mockRestore();
});

describe('what a machine lacks', () => {
  const missing = 'raftdb-no-such-program';

  function noticesWith(CI: string | undefined): unknown[][] {
    jest.replaceProperty(process, 'env', { ...process.env, CI });
    return jest.spyOn(process.stderr, 'write').mockReturnValue(true).mock.calls;
  }

  afterEach(() => {
    jest.restoreAllMocks();
  });

  it.each([undefined, '', 'false', '0'])('a program is skipped with a notice if CI is %p', (CI) => {
    const notices = noticesWith(CI);
    expect(hasProgram(missing)).toBe(false);
    expect(notices).toEqual([[expect.stringContaining(missing)]]);
  });

  it.each(['true', '1'])('a program is a failure if CI is %p', (CI) => {
    noticesWith(CI);
    expect(() => hasProgram(missing)).toThrow(`${missing} is missing`);
    expect(() => mayRun(missing, [])).toThrow(`${missing} is missing`);
  });

  it('a privilege is skipped with a notice in CI too', () => {
    const notices = noticesWith('true');
    expect(mayRun(process.execPath, ['--eval', 'process.exit(1)'])).toBe(false);
    expect(notices).toEqual([[expect.stringContaining('permission to run')]]);
  });
});
