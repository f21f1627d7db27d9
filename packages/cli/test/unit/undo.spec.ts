import { afterEach, expect, it, jest } from '@jest/globals';
import { outcomeAfter, scriptedClient, silence, useVirtualTime } from '../../../client/test/support/scripted-client.js';
import type { Context } from '../../src/command.js';
import { Output } from '../../src/output/output.js';
import { noteKeyUndo, noteUndo } from '../../src/recovery/undo.js';

afterEach(() => {
  jest.useRealTimers();
});

it.each<[string, (context: Context<unknown>) => Promise<void>]>([
  ['folder', (context) => noteUndo(context, { prefix: 'a/', revision: 7, keyCount: 1 })],
  ['key', (context) => noteKeyUndo(context, 'a', 7)],
])('the undo of a %s does not wait for a cluster that has frozen', async (_name, suggest) => {
  useVirtualTime();
  const { client } = scriptedClient(silence);
  const output = new Output(true);
  const note = jest.spyOn(output, 'note').mockReturnValue();
  await outcomeAfter(3000, suggest({ client, output, options: {}, interruption: () => new AbortController().signal }));
  expect(note.mock.calls).toEqual([[expect.stringMatching(/^To undo.* --to 7 /)]]);
  await client.close();
});
