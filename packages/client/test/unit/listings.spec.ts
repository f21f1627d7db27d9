import { expect, it } from '@jest/globals';
import { scriptedClient } from '../support/scripted-client.js';

it('delivers no item of a listing after close() has resolved, even one that was asked for just before', async () => {
  const items = ['a', 'b'].map((key) => ({ key, value: 1 }));
  const { client } = scriptedClient(() => Response.json({ revision: 1, items, next: null }));
  const listing = client.list();
  await listing.next();
  const events: string[] = [];
  await Promise.all([listing.next().then(() => events.push('item')), client.close().then(() => events.push('closed'))]);
  expect(events).toEqual(['item', 'closed']);
});
