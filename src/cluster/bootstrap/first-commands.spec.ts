import { expect, test } from '@jest/globals';
import { decodeCommand, levelMax } from '../../state-machine/index.js';
import { firstCommands } from './first-commands.js';

const founders = [{ instanceId: 'a' }, { instanceId: 'b' }];
const a = { instanceId: 'a', levelMax };
const raised = [{ kind: 'level', level: levelMax, revisionBump: 0 }];

test.each([
  ['reports the same level', [a, { instanceId: 'b', levelMax }], raised],
  ['reports a higher level', [a, { instanceId: 'b', levelMax: levelMax + 1 }], raised],
  ['runs the last release, which reports none', [a, { instanceId: 'b' }], []],
  ['has not responded', [a, { instanceId: 'c', levelMax }], []],
  ['has gone back to the last release', [a, { instanceId: 'b' }, { instanceId: 'b', levelMax }], []],
])('the first commands if the other founder %s', (_what, reports, commands) => {
  expect(firstCommands(founders, reports).map((bytes) => decodeCommand(bytes).command)).toEqual(commands);
});
