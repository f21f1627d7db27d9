import { describe, expect, it } from '@jest/globals';
import { Configuration } from '../../raft/index.js';
import type { Divergence, PeerMessage } from '../../consensus/ports/member-messages.js';
import type { Entry, MembershipChange } from '../../raft/index.js';
import { decodeMessage, encodeMessage } from './message-codec.js';

const envelope = { from: 'a', fromInstance: 'a1', to: 'b', term: 5 };
const envelopeHex = '000000016100000002613100000001620000000000000005';

const id = { origin: 'a1.2', sequence: 3 };
const entry: Entry = { index: 8, term: 5, kind: 'command', timeMs: 40, proposal: id, data: new Uint8Array([1, 2]) };
const snapshot = {
  lastIncludedIndex: 9,
  lastIncludedTerm: 4,
  lastIncludedTimeMs: 70,
  configuration: new Configuration([
    { id: 'a', instanceId: 'a1', httpAddr: 'a:80', raftAddr: 'a:90', role: 'voter', promote: true },
    { id: 'b', instanceId: '', httpAddr: 'b:80', raftAddr: 'b:90', role: 'learner', promote: false },
  ]),
  chunkCount: 2,
  byteCount: 10,
};
const member = { id: 'c', instanceId: 'c1', httpAddr: 'c:80', raftAddr: 'c:90', promote: true };
const change: MembershipChange = { kind: 'join', member, replace: true };
const divergence: Divergence = {
  index: 7,
  ageMs: 300,
  majorityChecksum: 'x',
  members: [{ id: 'c', instanceId: 'c1', checksum: 'y' }],
};

/** Version and type, then what follows the envelope. Nodes of released versions read and write exactly these bytes. */
const messages: readonly (readonly [message: PeerMessage, head: string, body: string])[] = [
  [
    { type: 'requestVote', ...envelope, preVote: false, lastLogIndex: 8, lastLogTerm: 4, leadershipTransfer: true },
    '0101',
    '000000000000000008000000000000000401',
  ],
  [{ type: 'requestVoteResponse', ...envelope, preVote: true, granted: false }, '0102', '0100'],
  [
    { type: 'appendEntries', ...envelope, prevLogIndex: 7, prevLogTerm: 3, leaderCommit: 6, entries: [entry] },
    '0103',
    '000000000000000700000000000000030000000000000006000000340100000001000000000000000800000000000000000500000000000000280000000461312e320000000000000003000000020102',
  ],
  [
    {
      type: 'appendEntriesResponse',
      ...envelope,
      success: true,
      prevLogIndex: 7,
      matchIndex: 8,
      hintIndex: 1,
      hintTerm: 2,
    },
    '0104',
    '010000000000000007000000000000000800000000000000010000000000000002',
  ],
  [{ type: 'heartbeat', ...envelope, leaderCommit: 6, round: 12 }, '0105', '0000000000000006000000000000000c'],
  [
    { type: 'heartbeatResponse', ...envelope, round: 12, storageFull: true, durableIndex: 8 },
    '0106',
    '000000000000000c010000000000000008',
  ],
  [
    { type: 'installSnapshot', ...envelope, snapshot, chunk: 1, data: new Uint8Array([3, 4]) },
    '0107',
    '0000000000000009000000000000000400000000000000460000000000000002000000000000000a00000002000000016100000002613100000004613a383000000004613a3930000100000001620000000000000004623a383000000004623a393001000000000000000001000000020304',
  ],
  [
    { type: 'installSnapshotResponse', ...envelope, snapshotIndex: 9, snapshotTerm: 4, nextChunk: 2, installed: true },
    '0108',
    '00000000000000090000000000000004000000000000000201',
  ],
  [{ type: 'readIndexRequest', ...envelope, batch: 11, confirmation: 'contact' }, '0109', '000000000000000b01'],
  [{ type: 'readIndexResponse', ...envelope, batch: 11, readIndex: 6 }, '010a', '000000000000000b010000000000000006'],
  [
    { type: 'propose', ...envelope, proposals: [{ id, data: new Uint8Array([5]) }] },
    '010b',
    '000000010000000461312e3200000000000000030000000105',
  ],
  [
    {
      type: 'proposeResponse',
      ...envelope,
      proposedTerm: 5,
      origin: 'a1.2',
      accepted: [{ sequence: 3, index: 9 }],
      refused: [{ sequence: 4, reason: 'transferring' }],
    },
    '010c',
    '00000000000000050000000461312e32000000010000000000000003000000000000000900000001000000000000000402',
  ],
  [
    { type: 'changeMembership', ...envelope, id, change },
    '010d',
    '0000000461312e3200000000000000030000000001630100000002633100000004633a383000000004633a39300101',
  ],
  [{ type: 'timeoutNow', ...envelope }, '010e', ''],
  [{ type: 'progressRequest', ...envelope, request: 13 }, '010f', '000000000000000d'],
  [
    {
      type: 'progressResponse',
      ...envelope,
      request: 13,
      members: [{ id: 'b', matchIndex: 8, lastContactMs: 20, healthy: true }],
    },
    '0110',
    '000000000000000d01000000010000000162000000000000000801000000000000001401',
  ],
  [
    {
      type: 'compareState',
      ...envelope,
      round: 2,
      index: 7,
      findings: { comparedIndex: 6, divergences: [divergence] },
    },
    '0111',
    '000000000000000200000000000000070000000000000006000000010000000000000007000000000000012c0100000001780000000100000001630000000263310000000179',
  ],
  [
    { type: 'compareStateResponse', ...envelope, round: 2, index: 7, checksum: 'y' },
    '0112',
    '00000000000000020000000000000007010000000179',
  ],
  [
    { type: 'stateDiverged', ...envelope, round: 2, divergence },
    '0113',
    '00000000000000020000000000000007000000000000012c0100000001780000000100000001630000000263310000000179',
  ],
  [{ type: 'leadershipTransferRequest', ...envelope, target: 'c' }, '0114', '0000000163'],
  [{ type: 'scrubRequest', ...envelope, step: 'release' }, '0116', '02'],
  [{ type: 'scrubResponse', ...envelope, verdict: 'queued' }, '0117', '01'],
  [{ type: 'watchCommits', ...envelope }, '0115', ''],
];

describe('the wire form', () => {
  it.each(messages.map(([message, head, body]) => [message.type, message, `${head}${envelopeHex}${body}`] as const))(
    'of %s is the one that released versions speak',
    (_type, message, hex) => {
      expect(Buffer.from(encodeMessage(message)).toString('hex')).toBe(hex);
      expect(decodeMessage(Uint8Array.from(Buffer.from(hex, 'hex')))).toEqual(message);
    },
  );
});
