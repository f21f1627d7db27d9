import { spawnSync } from 'node:child_process';
import { describe, it } from '@jest/globals';

type Suite = (name: string, body: () => void) => void;

/**
 * `describe` for a suite that needs something optional. Without it the suite counts as one skipped test and its body never runs:
 * `describe.skip` would run the body to collect the tests.
 */
export function describeIf(isAvailable: boolean): Suite {
  const { skip } = it;
  return isAvailable
    ? describe
    : (name) => {
        skip(name, () => undefined);
      };
}

/** Whether `program --version` runs from the PATH. Reports a missing program. */
export function hasProgram(program: string): boolean {
  const isFound = spawnSync(program, ['--version'], { stdio: 'ignore' }).status === 0;
  if (!isFound) {
    process.stderr.write(`${program} is missing: the tests that need it are skipped\n`);
  }
  return isFound;
}

/** `it` for a test that runs an optional program. */
export function itWith(program: string): typeof it.skip {
  return hasProgram(program) ? it : it.skip;
}
