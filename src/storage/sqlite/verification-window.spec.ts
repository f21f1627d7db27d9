import { expect, test } from '@jest/globals';
import { VerificationWindow, stepsPerReport } from './verification-window.js';

test('a verification goes a few steps ahead, and on as far as steps are handled', async () => {
  const window = new VerificationWindow();
  let entered = 0;
  const verify = async (steps: number): Promise<void> => {
    for (let step = 0; step < steps; step += 1) {
      await window.enter();
      entered += 1;
    }
  };
  const done = verify(3 * stepsPerReport);
  await new Promise(setImmediate);
  expect(entered).toBe(2 * stepsPerReport - 1);
  window.recordHandled(stepsPerReport);
  await new Promise(setImmediate);
  expect(entered).toBe(3 * stepsPerReport - 1);
  window.recordHandled(stepsPerReport);
  await done;
});
