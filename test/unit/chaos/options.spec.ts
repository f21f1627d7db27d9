import { expect, it } from '@jest/globals';
import { readOptions, replayCommand } from '../../tools/chaos/options.js';

it.each([[null], [['kill-leader', 'fill-disk']]] as const)(
  'the replay command describes the same run: faults %j',
  (faults) => {
    const options = {
      seed: 7,
      seconds: 20,
      nodeCount: 5,
      clientCount: 9,
      workload: 'holders',
      storage: 'postgres',
      faults,
      flags: [],
    } as const;
    const args = replayCommand(options).replace('npm run chaos -- ', '').split(' ');
    expect(readOptions(args)).toMatchObject({ kind: 'run', options });
  },
);
