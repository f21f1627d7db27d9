import { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { mayHaveBeenExpiring } from '../../../../src/shared/protocol/rollback-lifetime.js';
import { RaftdbError } from '../../../client/src/index.js';

const gone = new RaftdbError('', { code: 'REVISION_GONE', status: 410, details: { oldest: 20 } });
const erased = new RaftdbError('', { code: 'REVISION_GONE', status: 410, details: { oldest: 20, erasedKey: 'k2' } });
const forbidden = new RaftdbError('', { code: 'FORBIDDEN', status: 403 });
const unreachable = new RaftdbError('', { code: 'UNREACHABLE', status: null });

/** Asks about the version of revision 10, which a put or a deletion for the reason `later` has followed. */
function ask(listings: readonly object[], later: 'put' | 'deleted' | 'expired'): Promise<boolean> {
  const pending = [...listings];
  const request = (): Promise<unknown> => {
    const next = pending.shift();
    return next instanceof Error ? Promise.reject(next) : Promise.resolve({ items: [next] });
  };
  const changes = [
    later === 'put' ? { revision: 30, type: 'put' } : { revision: 30, type: 'delete', reason: later },
    { revision: 10, type: 'put' },
    { revision: 5, type: 'delete' },
  ];
  return mayHaveBeenExpiring({ request, history: () => Readable.from(changes) }, 'k', 10);
}

it.each([true, false])(
  'finds a version that was still current where the history begins (expiring: %s)',
  async (expiring) => {
    expect(await ask([gone, { key: 'k', modRevision: 10, expiring }], 'deleted')).toBe(expiring);
  },
);

it.each([
  ['has left the history', [gone, { key: 'k', modRevision: 15 }], [false, false, true]],
  ['is hidden by the erase of a longer key', [erased, { key: 'k', modRevision: 15 }], [false, true, true]],
  ['may not be listed', [forbidden], [false, true, true]],
])('judges a version that %s by what has followed it', async (_, listings, expected) => {
  const laters = ['put', 'deleted', 'expired'] as const;
  expect(await Promise.all(laters.map((later) => ask(listings, later)))).toEqual(expected);
});

it('does not take an outage for an answer', async () => {
  await expect(ask([unreachable], 'put')).rejects.toBe(unreachable);
});
