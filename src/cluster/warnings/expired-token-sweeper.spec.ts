import { expect, it, jest } from '@jest/globals';
import { NodeTls } from '../../platform/tls/node-tls.js';
import { ExpiredTokenSweeper } from './expired-token-sweeper.js';
import { WarningService } from './warning.service.js';

const yearMs = 365 * 86_400_000;

it.each([
  { others: [], proposals: 1 },
  { others: [0, null], proposals: 1 },
  { others: [0, yearMs], proposals: 1 },
  { others: [-yearMs, -yearMs], proposals: 0 },
  { others: [null, null], proposals: 0 },
  { others: [-yearMs], proposals: 0 },
])('a leader whose peers are ahead by $others ms proposes $proposals deletions', async ({ others, proposals }) => {
  const members = ['own', ...others.keys()].map((id) => ({ id, httpAddr: id }));
  const raft = {
    leaderTime: {},
    protection: null,
    status: () => ({ nodeId: 'own', configuration: { members } }),
  } as never;
  const warningReport = (index: number) => {
    const aheadMs = others[index] ?? null;
    const report = aheadMs === null ? null : { time: new Date(Date.now() + aheadMs).toISOString(), warnings: [] };
    return { report, invalidCertificate: null };
  };
  const warnings = new WarningService(raft, { warningReport } as never, { issuers: [] } as never, NodeTls.none);
  const store = { peek: () => ({ auth: { tokens: { longEnded: () => ['shop'] } } }) } as never;
  const proposeOwn = jest.fn(() => Promise.resolve());
  await new ExpiredTokenSweeper(raft, { proposeOwn } as never, store, warnings).run(new AbortController().signal);
  expect(proposeOwn).toHaveBeenCalledTimes(proposals);
});
