import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { deleteKeys } from '../../src/commands/delete.js';
import { InProcess } from '../support/in-process.js';

let cli: InProcess;

beforeAll(async () => {
  cli = await InProcess.start();
});
afterAll(() => cli.stop());
beforeEach(() => cli.client.putMany({ 'other/a': 1, 'shop/a': 1, 'shop-admin/a': 1 }));

it.each([
  { operands: ['shop/'], flags: {}, code: 0, says: '', left: 2 },
  { operands: ['shop'], flags: { literal: true }, code: 0, says: '', left: 1 },
  { operands: ['shop/'], flags: { yes: true }, code: 0, says: '', left: 2 },
  { operands: ['shop'], flags: { yes: true }, code: 2, says: 'or add --literal', left: 3 },
  { operands: ['other/', 'shop'], flags: {}, code: 2, says: 'as in "shop/", or add --literal', left: 3 },
  { operands: ['other/', ''], flags: { literal: true }, code: 2, says: 'must not be empty', left: 3 },
  { operands: ['shop/a'], flags: { literal: true, prefix: false }, code: 2, says: 'needs --prefix', left: 3 },
])('del --prefix $operands with $flags leaves $left keys', async ({ operands, flags, code, says, left }) => {
  const run = await cli.run({ prefix: true, ...flags }, (context) => deleteKeys(context, operands));
  expect(run).toMatchObject({ code, errors: expect.stringContaining(says) });
  expect(await cli.client.count()).toBe(left);
});
