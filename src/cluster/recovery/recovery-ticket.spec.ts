import { expect, it } from '@jest/globals';
import { formatTicket, nextRecoveryStep, parseTicket } from './recovery-ticket.js';

type View = Parameters<typeof nextRecoveryStep>[1];

const ticket = { survivorId: 'db-0', lastTerm: 7, lastIndex: 9, clusterId: 'ab.2-1f' };
const lost: View = {
  nodeId: 'db-0',
  lastTerm: 7,
  lastIndex: 9,
  leaderId: null,
  quorum: 2,
  isQuorumLost: true,
  choose: 'db-0',
  members: [],
};
const member = { id: 'db-0', httpAddr: '', voter: true, lastIndex: null, lastTerm: null, commitIndex: null };

it('reads a ticket as it was printed, and nothing less', () => {
  expect(parseTicket(`${formatTicket(ticket)}\n`)).toEqual(ticket);
  expect(['', 'db-0', 'db-0:ab', 'db-0:x:ab'].map(parseTicket)).toEqual([null, null, null, null]);
});

it.each<[string, Partial<View>, string]>([
  ['the survivor without a quorum', {}, 'recover'],
  ['the quorum is back', { isQuorumLost: false }, 'refuse'],
  ['the quorum came back and is lost again', { lastTerm: 8 }, 'refuse'],
  ['a partition healed within the term', { lastIndex: 10 }, 'refuse'],
  [
    'a node that has a leader',
    { nodeId: 'db-1', leaderId: 'db-2', members: [{ ...member, state: 'rescued' }] },
    'refuse',
  ],
  [
    'a node whose majority is electing',
    {
      nodeId: 'db-1',
      quorum: 1,
      members: [
        { ...member, state: 'rescued' },
        { ...member, id: 'db-1', state: 'present' },
      ],
    },
    'refuse',
  ],
  ['an idle cluster has a leader again', { isQuorumLost: false, leaderId: 'db-1' }, 'invalidate'],
  ['a member with a longer log has appeared', { choose: 'db-1' }, 'refuse'],
  ['a member is still loading', { choose: null }, 'refuse'],
  ['another node before the recovery', { nodeId: 'db-1', members: [{ ...member, state: 'present' }] }, 'wait'],
  ['another node after it', { nodeId: 'db-1', members: [{ ...member, state: 'rescued' }] }, 'rejoin'],
  [
    'another survivor was recovered',
    { nodeId: 'db-1', members: [{ ...member, id: 'db-2', state: 'rescued' }] },
    'wait',
  ],
])('%s', (_what, view, kind) => {
  expect(nextRecoveryStep(ticket, { ...lost, ...view }).kind).toBe(kind);
});
