import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { readCommandLine } from '../../../../src/platform/config/reading/command-line.js';

describe('readCommandLine', () => {
  it('runs with settings', async () => {
    expect(await readCommandLine(['data'], {})).toMatchObject({ kind: 'run', settings: { haddr: 'localhost:8091' } });
  });

  it('ends with code 0 after --help and --version', async () => {
    const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
    expect(await readCommandLine(['--version'], {})).toEqual({
      kind: 'exit',
      exitCode: 0,
      output: `${version}\n`,
      environment: {},
    });
    expect(await readCommandLine(['-help'], {})).toMatchObject({ kind: 'exit', exitCode: 0 });
  });

  it('ends with code 2 and one line after a mistake', async () => {
    const outcome = await readCommandLine(['--tick-ms', '1s', 'data'], {});
    expect(outcome).toEqual({
      kind: 'exit',
      exitCode: 2,
      environment: {},
      output: 'raftd: --tick-ms takes an integer from 1 to 1000 ms, not "1s": write 1000\n',
    });
  });
});
