import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { HEAP_FLAGS } from '../../../src/raftd/process/heap-flags.js';

/** What V8 says about a flag: it does not end where it does not know one. */
async function saidOf(flag: string): Promise<string> {
  const set = 'v8.setFlagsFromString(process.argv[1])';
  return (await promisify(execFile)(process.execPath, ['-e', set, '--', flag])).stderr;
}

it('a flag that this version of V8 does not know shows', async () => {
  expect(await saidOf('--no-such-flag')).toContain('unrecognized flag');
});

it.each(HEAP_FLAGS)('%s is known', async (flag) => {
  expect(await saidOf(flag)).toBe('');
});
