import { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { mayHaveBeenExpiring } from '../../../../src/shared/protocol/rollback-lifetime.js';
import { RaftdbError } from '../../../client/src/index.js';

const gone = new RaftdbError('', { code: 'REVISION_GONE', status: 410, details: { oldest: 20 } });
const forbidden = new RaftdbError('', { code: 'FORBIDDEN', status: 403 });
const unreachable = new RaftdbError('', { code: 'UNREACHABLE', status: null });

/** Asks about the version of revision 10, which a change of the type `later` has followed. */
function ask(listings: readonly object[], later: 'put' | 'delete'): Promise<boolean> {
  const pending = [...listings];
  const request = (): Promise<unknown> => {
    const next = pending.shift();
    return next instanceof Error ? Promise.reject(next) : Promise.resolve({ items: [next] });
  };
  const changes = [
    { revision: 30, type: later },
    { revision: 10, type: 'put' },
    { revision: 5, type: 'delete' },
  ];
  return mayHaveBeenExpiring({ request, history: () => Readable.from(changes) }, 'k', 10);
}

it.each([true, false])(
  'finds a version that was still current where the history begins (expiring: %s)',
  async (expiring) => {
    expect(await ask([gone, { key: 'k', modRevision: 10, expiring }], 'delete')).toBe(expiring);
  },
);

it.each([
  ['has left the history', [gone, { key: 'k', modRevision: 15 }]],
  ['may not be listed', [forbidden]],
])('doubts a version that %s only if the key was deleted afterwards', async (_, listings) => {
  expect([await ask(listings, 'put'), await ask(listings, 'delete')]).toEqual([false, true]);
});

it('does not take an outage for an answer', async () => {
  await expect(ask([unreachable], 'put')).rejects.toBe(unreachable);
});
