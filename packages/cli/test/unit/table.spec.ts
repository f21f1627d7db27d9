import { expect, it } from '@jest/globals';
import type { MemberState } from '../../../../src/shared/protocol/cluster.js';
import { membersTable } from '../../src/commands/members.js';
import { tableOf } from '../../src/output/table.js';

it('keeps columns under each other, whatever signs are in them', async () => {
  const table = await tableOf(
    ['KEY', 'VALUE'],
    [
      ['漢字', 1],
      ['a\nb', null],
      ['plain', 'x'],
    ],
  );
  expect(table).toBe('KEY     VALUE\n漢字    1\na\\nb    -\nplain   x');
});

it('lets no value steer the terminal', async () => {
  expect(await tableOf(['KEY'], [['\u001b[31m\u009b31m\u007f\r']])).toBe('KEY\n\\u001b[31m\\u009b31m\\u007f\\r');
});

it('takes many rows, and a long value makes only its own row longer', async () => {
  const rows = Array.from({ length: 20_000 }, (_, row) => [row, 'x'.repeat(row === 7 ? 1_000_000 : 1)]);
  expect((await tableOf(['KEY', 'VALUE'], rows)).length).toBeLessThan(1_500_000);
});

it('shows no lag for a member that the leader has never heard from', async () => {
  const silent = { role: 'follower', voter: true, httpAddr: 'host:8091', healthy: false, lagEntries: 52 };
  const members = [
    { ...silent, id: 'former-leader', lastContactMs: null },
    { ...silent, id: 'follower', lastContactMs: 9000 },
  ];
  expect((await membersTable(members as MemberState[])).match(/\S+$/gm)).toEqual(['LAG', '-', '52']);
});
