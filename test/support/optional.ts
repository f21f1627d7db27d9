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

/**
 * Reports a missing program, and returns `isFound`.
 *
 * @param remedy - How to get the program.
 * @throws if it is missing in CI, where a skipped test would go unnoticed.
 */
export function checkProgram(program: string, isFound: boolean, remedy = 'install it'): boolean {
  if (!isFound) {
    if (!/^(?:|0|false)$/i.test(process.env.CI ?? '')) {
      throw new Error(`${program} is missing, and CI skips no test for that: ${remedy}`);
    }
    process.stderr.write(`SKIPPED: the tests that need ${program}, which is missing: ${remedy}\n`);
  }
  return isFound;
}

/** Reports the lack of what cannot be installed, such as a kernel privilege, and returns `isAvailable`. CI may lack it too. */
export function checkCapability(capability: string, isAvailable: boolean): boolean {
  if (!isAvailable) {
    process.stderr.write(`SKIPPED: the tests that need ${capability}\n`);
  }
  return isAvailable;
}

/** Whether a program, given by name or path, succeeds with these arguments. @throws as {@link checkProgram} does. */
export function hasProgram(program: string, args: readonly string[] = ['--version']): boolean {
  return checkProgram(program, succeeds(program, args));
}

/** Whether the system permits this use of a program. @throws as {@link checkProgram} does. */
export function mayRun(program: string, args: readonly string[]): boolean {
  return (
    hasProgram(program) && checkCapability(`permission to run ${[program, ...args].join(' ')}`, succeeds(program, args))
  );
}

/** `it` for a test that runs an optional program. */
export function itWith(program: string): typeof it.skip {
  return hasProgram(program) ? it : it.skip;
}

function succeeds(program: string, args: readonly string[]): boolean {
  return spawnSync(program, args, { stdio: 'ignore' }).status === 0;
}
