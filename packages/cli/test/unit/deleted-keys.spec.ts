import { afterEach, expect, it, jest } from '@jest/globals';
import type { Deletion } from '../../../../src/shared/protocol/answers.js';
import { RaftdbClient } from '../../../client/src/index.js';
import { Output } from '../../src/output/output.js';
import { listDeleted } from '../../src/recovery/deleted-keys.js';

afterEach(() => {
  jest.restoreAllMocks();
});

function step(revision: number, length: number, { token = 'ci', timeMs = 0 } = {}): Deletion[] {
  const time = new Date(timeMs).toISOString();
  return Array.from({ length }, (_, index) => ({ key: `a/${revision}/${index}`, revision, time, token }));
}

it.each<[string, Deletion[][], RegExp]>([
  ['all steps of a prune among other writes', [step(10, 128), step(14, 128), step(19, 43)], /^To preview.* --to 9 /],
  ['all operands of del', [step(11, 1), step(10, 2)], /^To preview.* --to 9 /],
  ['no separate deletion', [step(5, 1), step(10, 128), step(11, 1)], /129 of these 130 keys.*\n.* --to 9 /],
  ['no deletion by another token', [step(9, 128), step(10, 1, { token: 'other' })], /1 of these 129.*\n.* --to 9 /],
  ['no deletion long before', [step(9, 128), step(10, 1, { timeMs: 60_000 })], /1 of these 129.*\n.* --to 9 /],
])('the rollback that ls --deleted suggests covers %s', async (_name, steps, expected) => {
  const [client, output] = [new RaftdbClient('127.0.0.1:1'), new Output(true)];
  jest.spyOn(client, 'request').mockResolvedValue({ deletions: steps.flat(), next: null });
  jest.spyOn(process.stdout, 'write').mockImplementation((_text, done: unknown) => {
    (done as () => void)();
    return true;
  });
  const note = jest.spyOn(output, 'note').mockReturnValue();
  await listDeleted({ client, output, options: {}, interruption: () => new AbortController().signal }, 'a/');
  await client.close();
  expect(note.mock.calls.join('\n')).toMatch(expected);
});
