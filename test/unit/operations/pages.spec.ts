import { readdirSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { settingTable } from '../../../src/platform/config/table/settings.js';
import { at } from '../../../src/shared/lib/assert.js';
import { assertOutput, commandsOf, readPage } from '../../support/documented-commands.js';

it('the pages for operators name only flags and variables that exist', () => {
  const pages = readdirSync('docs/operations').map((name) => readPage(`docs/operations/${name}`));
  const known = [
    ...settingTable.flatMap(({ flag, env }) => [flag, env]),
    ...(readPage('packages/cli/COMMANDS.md') + readPage('packages/cli/README.md')).split(/[^\w-]+/),
  ];
  const named = pages.join('').match(/(?<=`)--[a-z]+(-[a-z]+)+|\bRAFTDB_\w+/g) ?? [];
  const ofHelm = ['--force-conflicts', '--is-upgrade', '--no-hooks', '--reset-then-reuse-values', '--reuse-values'];
  const ofNodeAndNpm = ['--allow-scripts', '--max-old-space-size'];
  expect(named.length).toBeGreaterThan(50);
  expect(named.filter((name) => ![...known, ...ofHelm, ...ofNodeAndNpm].includes(name))).toEqual([]);
});

it('the service for machines gives a node more time to stop than it takes', () => {
  const [, seconds] = /^TimeoutStopSec=(\d+)$/m.exec(commandsOf('docs/operations/machines.md').join('\n')) ?? [];
  const [, defaultMs] =
    /RAFTDB_SHUTDOWN_TIMEOUT_MS`; default: (\d+)/.exec(readPage('docs/reference/settings.md')) ?? [];
  expect(Number(seconds) * 1000).toBeGreaterThan(Number(defaultMs));
});

it('documented output matches other numbers and roles, but no other words', () => {
  const step = { script: 'status', output: 'Saved revision 42 to ...\n\nhost-01   leader   yes' };
  const check = (printed: string) => () => {
    assertOutput(step, printed);
  };
  const lines = ['Saved revision 7 to a file', 'a note', 'host-01 follower yes'];
  expect(check(lines.join('\n'))).not.toThrow();
  expect(check(lines.join('\n').replace('yes', 'no'))).toThrow('should print');
  expect(check(at(lines, 0))).toThrow('should print');
});
