import { expect, it } from '@jest/globals';
import { readCommandLine } from './command-line.js';

it.each(['restore --help', 'restore FILE -h', 'recover --help', 'certs -help'])(
  'raftd %s prints the help',
  async (line) => {
    expect(await readCommandLine(line.split(' '), {})).toMatchObject({
      exitCode: 0,
      output: expect.stringContaining('raftd restore FILE'),
    });
  },
);
