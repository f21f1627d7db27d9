import { isDeepStrictEqual } from 'node:util';
import type { RaftdbClient, TokenInfo, TokenList } from '../../../client/src/index.js';

/** The chart owns the bound tokens whose names begin with this. */
const managedPrefix = 'helm:';

export type WantedToken = Pick<TokenInfo, 'name' | 'binding' | 'rules'>;

/** Makes the chart's tokens equal to its values. One that stays keeps its id, so its clients notice nothing. */
export async function syncTokens(
  client: RaftdbClient,
  wanted: readonly WantedToken[],
  log: (line: string) => void,
): Promise<void> {
  const { tokens } = await client.request<TokenList>('GET', '/token?level=consistent');
  const managed = tokens.filter(({ name, binding }) => binding !== undefined && name.startsWith(managedPrefix));
  const kept = wanted.map(({ binding }) =>
    managed.find((token) => !token.revoked && isDeepStrictEqual(token.binding, binding)),
  );
  const errors: unknown[] = [];
  // An entry that the nodes refuse must not keep others from losing their access.
  const apply = (line: string, change: Promise<unknown>): Promise<unknown> =>
    change.then(log.bind(null, line), (error: unknown) => errors.push(error));
  for (const [index, { name, binding, rules }] of wanted.entries()) {
    const present = kept[index];
    if (present === undefined) {
      const body = { name: `${managedPrefix}${name.replace(/[^!-~]/g, '_')}`.slice(0, 128), binding, rules };
      await apply(
        `Created ${body.name}`,
        client.request('POST', '/token', { body, idempotencyKey: crypto.randomUUID() }),
      );
    } else if (!isDeepStrictEqual(present.rules, rules)) {
      await apply(`Changed ${present.name}`, client.request('PATCH', `/token/${present.id}`, { body: { rules } }));
    }
  }
  // Last, so that a client whose entry is replaced by another has no gap.
  for (const { id, name } of managed.filter((token) => !kept.includes(token))) {
    await apply(`Revoked ${name}`, client.request('DELETE', `/token/${id}?unbind=true`));
  }
  if (errors.length > 0) {
    throw errors[0];
  }
}
