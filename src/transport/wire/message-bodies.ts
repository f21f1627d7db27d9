import type { PeerMessageType, ScrubStep, ScrubVerdict } from '../../consensus/ports/member-messages.js';
import type { ProposalRefusal, ReadConfirmation } from '../../raft/index.js';
import { appendEntriesCodec } from './append-entries-codec.js';
import type { BodyCodec } from './body-codec.js';
import { nameBytesMax, originBytesMax } from './bounded-text.js';
import { compareStateCodec, compareStateResponseCodec, stateDivergedCodec } from './comparison-codec.js';
import { check, readChoice, readList, readProposalId } from './field-readers.js';
import { readChange, readSnapshot, writeChange, writeSnapshot } from './membership-codec.js';
import { progressResponseCodec } from './progress-codec.js';

/** Position is the byte on the wire: append only. */
const confirmations: readonly ReadConfirmation[] = ['quorum', 'contact'];
const scrubSteps: readonly ScrubStep[] = ['wait', 'hold', 'release'];
const scrubVerdicts: readonly ScrubVerdict[] = ['granted', 'queued', 'refused'];
const refusals: readonly ProposalRefusal[] = [
  'notLeader',
  'overloaded',
  'transferring',
  'changeInProgress',
  'conflict',
  'notReady',
  'storageFull',
  'unknownMember',
  'lastVoter',
  'quorumAtRisk',
  'outdated',
];

/** Fields go in the order in which the messages name them; flags and choices are u8, other numbers u53. */
export const bodyCodecs: { readonly [T in PeerMessageType]: BodyCodec<T> } = {
  requestVote: {
    write: ({ preVote, lastLogIndex, lastLogTerm, leadershipTransfer }, writer) => {
      writer.u8(Number(preVote)).u53(lastLogIndex).u53(lastLogTerm).u8(Number(leadershipTransfer));
    },
    read: (reader, envelope) => {
      const preVote = reader.flag();
      const lastLogIndex = reader.u53();
      const lastLogTerm = reader.u53();
      check(lastLogTerm <= envelope.term, 'the last term is not above the one that is campaigned for');
      check(lastLogIndex > 0 || lastLogTerm === 0, 'an empty log has no term');
      return {
        type: 'requestVote',
        preVote,
        lastLogIndex,
        lastLogTerm,
        leadershipTransfer: reader.flag(),
        ...envelope,
      };
    },
  },
  requestVoteResponse: {
    write: ({ preVote, granted }, writer) => {
      writer.u8(Number(preVote)).u8(Number(granted));
    },
    read: (reader, envelope) => ({
      type: 'requestVoteResponse',
      preVote: reader.flag(),
      granted: reader.flag(),
      ...envelope,
    }),
  },
  appendEntries: appendEntriesCodec,
  appendEntriesResponse: {
    write: ({ success, prevLogIndex, matchIndex, hintIndex, hintTerm }, writer) => {
      writer.u8(Number(success)).u53(prevLogIndex).u53(matchIndex).u53(hintIndex).u53(hintTerm);
    },
    read: (reader, envelope) => ({
      type: 'appendEntriesResponse',
      success: reader.flag(),
      prevLogIndex: reader.u53(),
      matchIndex: reader.u53(),
      hintIndex: reader.u53(),
      hintTerm: reader.u53(),
      ...envelope,
    }),
  },
  heartbeat: {
    write: ({ leaderCommit, round }, writer) => {
      writer.u53(leaderCommit).u53(round);
    },
    read: (reader, envelope) => {
      check(envelope.term >= 1, 'a leader has a term');
      return { type: 'heartbeat', leaderCommit: reader.u53(), round: reader.u53(), ...envelope };
    },
  },
  heartbeatResponse: {
    write: ({ round, storageFull, durableIndex }, writer) => {
      writer.u53(round).u8(Number(storageFull)).u53(durableIndex);
    },
    read: (reader, envelope) => ({
      type: 'heartbeatResponse',
      round: reader.u53(),
      storageFull: reader.flag(),
      durableIndex: reader.u53(),
      ...envelope,
    }),
  },
  installSnapshot: {
    write: ({ snapshot, chunk, data }, writer) => {
      writeSnapshot(writer, snapshot);
      writer.u53(chunk).block(data);
    },
    read: (reader, envelope) => {
      const snapshot = readSnapshot(reader);
      const chunk = reader.u53();
      const data = reader.block();
      check(envelope.term >= 1, 'a leader has a term');
      check(snapshot.lastIncludedTerm <= envelope.term, 'a snapshot is not of a later term');
      check(chunk < snapshot.chunkCount, 'a chunk is one of those announced');
      check(data.length <= snapshot.byteCount, 'a chunk is not longer than the whole');
      return { type: 'installSnapshot', snapshot, chunk, data, ...envelope };
    },
  },
  installSnapshotResponse: {
    write: ({ snapshotIndex, snapshotTerm, nextChunk, installed }, writer) => {
      writer.u53(snapshotIndex).u53(snapshotTerm).u53(nextChunk).u8(Number(installed));
    },
    read: (reader, envelope) => ({
      type: 'installSnapshotResponse',
      snapshotIndex: reader.u53(),
      snapshotTerm: reader.u53(),
      nextChunk: reader.u53(),
      installed: reader.flag(),
      ...envelope,
    }),
  },
  readIndexRequest: {
    write: ({ batch, confirmation }, writer) => {
      writer.u53(batch).u8(confirmations.indexOf(confirmation));
    },
    read: (reader, envelope) => ({
      type: 'readIndexRequest',
      batch: reader.u53(),
      confirmation: readChoice(reader, confirmations),
      ...envelope,
    }),
  },
  readIndexResponse: {
    write: ({ batch, readIndex }, writer) => {
      writer
        .u53(batch)
        .u8(Number(readIndex !== null))
        .u53(readIndex ?? 0);
    },
    read: (reader, envelope) => {
      const batch = reader.u53();
      const isKnown = reader.flag();
      const readIndex = reader.u53();
      check(isKnown || readIndex === 0, 'a flag agrees with its number');
      return { type: 'readIndexResponse', batch, readIndex: isKnown ? readIndex : null, ...envelope };
    },
  },
  propose: {
    write: ({ proposals }, writer) => {
      writer.u32(proposals.length);
      for (const { id, data } of proposals) {
        writer.text(id.origin).u53(id.sequence).block(data);
      }
    },
    read: (reader, envelope) => ({
      type: 'propose',
      ...envelope,
      proposals: readList(reader, (items) => ({ id: readProposalId(items), data: items.block() })),
    }),
  },
  proposeResponse: {
    write: ({ proposedTerm, origin, accepted, refused }, writer) => {
      writer.u53(proposedTerm).text(origin).u32(accepted.length);
      for (const { sequence, index } of accepted) {
        writer.u53(sequence).u53(index);
      }
      writer.u32(refused.length);
      for (const { sequence, reason } of refused) {
        writer.u53(sequence).u8(refusals.indexOf(reason));
      }
    },
    read: (reader, envelope) => ({
      type: 'proposeResponse',
      ...envelope,
      proposedTerm: reader.u53(),
      origin: reader.text(originBytesMax),
      accepted: readList(reader, (items) => ({ sequence: items.u53(), index: items.u53() })),
      refused: readList(reader, (items) => ({ sequence: items.u53(), reason: readChoice(items, refusals) })),
    }),
  },
  changeMembership: {
    write: ({ id, change }, writer) => {
      writer.text(id.origin).u53(id.sequence);
      writeChange(writer, change);
    },
    read: (reader, envelope) => ({
      type: 'changeMembership',
      id: readProposalId(reader),
      change: readChange(reader),
      ...envelope,
    }),
  },
  timeoutNow: {
    write: () => undefined,
    read: (_reader, envelope) => {
      check(envelope.term >= 1, 'a leader has a term');
      return { type: 'timeoutNow', ...envelope };
    },
  },
  watchCommits: {
    write: () => undefined,
    read: (_reader, envelope) => ({ type: 'watchCommits', ...envelope }),
  },
  progressRequest: {
    write: ({ request }, writer) => {
      writer.u53(request);
    },
    read: (reader, envelope) => ({ type: 'progressRequest', request: reader.u53(), ...envelope }),
  },
  progressResponse: progressResponseCodec,
  compareState: compareStateCodec,
  compareStateResponse: compareStateResponseCodec,
  stateDiverged: stateDivergedCodec,
  leadershipTransferRequest: {
    write: ({ target }, writer) => {
      writer.text(target ?? '');
    },
    read: (reader, envelope) => {
      const target = reader.text(nameBytesMax);
      return { type: 'leadershipTransferRequest', target: target === '' ? null : target, ...envelope };
    },
  },
  scrubRequest: {
    write: ({ step }, writer) => {
      writer.u8(scrubSteps.indexOf(step));
    },
    read: (reader, envelope) => ({ type: 'scrubRequest', step: readChoice(reader, scrubSteps), ...envelope }),
  },
  scrubResponse: {
    write: ({ verdict }, writer) => {
      writer.u8(scrubVerdicts.indexOf(verdict));
    },
    read: (reader, envelope) => ({ type: 'scrubResponse', verdict: readChoice(reader, scrubVerdicts), ...envelope }),
  },
};
