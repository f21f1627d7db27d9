import { expect, it } from '@jest/globals';
import type { Command } from 'commander';
import { commandSets } from '../../src/command-sets.js';
import { makeProgram } from '../../src/program.js';

const wordsOf = ({ commands }: Command): string[] => commands.flatMap((each) => [each.name(), ...each.aliases()]);
const allWords = [...commandSets.flatMap(({ names }) => names), 'completion', 'complete'];

it('names every command and alias in its set', async () => {
  expect(wordsOf(await makeProgram('0.0.0'))).toEqual(allWords);
});

it.each(commandSets.flatMap(({ names }) => names.slice(0, 1).map((word) => ({ word, names }))))(
  'defines only the set of $word, also after an option whose value is a command',
  async ({ word, names }) => {
    expect(wordsOf(await makeProgram('0.0.0', ['--profile', 'lease', word, '--help']))).toEqual(names);
  },
);

it.each(['--help get', '-h get', 'help get', 'gte key', 'complete -- get'])(
  'defines all commands for `raftctl %s`',
  async (line) => {
    expect(wordsOf(await makeProgram('0.0.0', line.split(' ')))).toEqual(allWords);
  },
);
