import { expect, it, jest } from '@jest/globals';
import { describeIf } from './optional.js';

it('a suite whose program is missing is reported as skipped, and its body does not run', () => {
  const skip = jest.spyOn(it, 'skip').mockImplementation(() => undefined);
  const body = jest.fn<() => void>();

  describeIf(false)('a suite', body);

  expect(skip.mock.calls.map(([name]) => name)).toEqual(['a suite']);
  expect(body).not.toHaveBeenCalled();
  skip.mockRestore();
});
