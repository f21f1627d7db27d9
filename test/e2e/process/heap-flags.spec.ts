import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { HEAP_FLAGS } from '../../../src/process/heap-flags.js';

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

const itBeforeV8Version14 = Number.parseInt(process.versions.v8, 10) < 14 ? it : it.skip;

itBeforeV8Version14('the young generation keeps its size during a full collection', async () => {
  const program = `process.argv.slice(1).forEach((flag) => v8.setFlagsFromString(flag));
const kept = Array.from({ length: 200_000 }, () => ({}));
let turns = 0;
let bytes = 0;
vm.measureMemory({ execution: 'eager' });
setImmediate(function allocate() {
  for (let count = 0; count < 20_000; count += 1) kept[0] = new Array(30);
  bytes = Math.max(bytes, v8.getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_used_size);
  ++turns === 5 ? process.stdout.write(String(bytes)) : setImmediate(allocate);
});`;
  const args = ['--max-semi-space-size=1', '--no-concurrent-marking', '-e', program, '--', ...HEAP_FLAGS];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(Number.parseInt(stdout, 10)).toBeLessThanOrEqual(2 ** 20);
});
