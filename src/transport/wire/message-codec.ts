import { BytePool, ByteReader, ByteWriter, NewerFormatError } from '../../shared/lib/bytes.js';
import { entryBytes } from '../../raft/index.js';
import type { Envelope } from '../../raft/index.js';
import type { PeerMessage, PeerMessageType } from '../../consensus/ports/member-messages.js';
import { readName } from './bounded-text.js';
import type { MessageOf } from './body-codec.js';
import { bodyCodecs } from './message-bodies.js';

/** Version of the form below; a reader refuses another one. */
export const messageFormatVersion = 1;

/** Bytes beyond entries, proposals and chunks; a rough upper bound for messages without members. */
const overheadBytes = 256;

/** Short messages share memory: each is dropped as soon as it is framed. */
const messageMemory = new BytePool(16 * 1024);

/** The position of a type, counting from 1, is its byte on the wire: append only. */
const types: readonly PeerMessageType[] = [
  'requestVote',
  'requestVoteResponse',
  'appendEntries',
  'appendEntriesResponse',
  'heartbeat',
  'heartbeatResponse',
  'installSnapshot',
  'installSnapshotResponse',
  'readIndexRequest',
  'readIndexResponse',
  'propose',
  'proposeResponse',
  'changeMembership',
  'timeoutNow',
  'progressRequest',
  'progressResponse',
  'compareState',
  'compareStateResponse',
  'stateDiverged',
  'leadershipTransferRequest',
  'watchCommits',
  'scrubRequest',
  'scrubResponse',
];

/** version u8, type u8, from text, fromInstance text, to text, term u53, then what `message-bodies.ts` says. */
export function encodeMessage(message: PeerMessage): Uint8Array {
  const writer = new ByteWriter(estimateBytes(message), messageMemory);
  writer.u8(messageFormatVersion).u8(types.indexOf(message.type) + 1);
  writer.text(message.from).text(message.fromInstance).text(message.to).u53(message.term);
  writeBody(message.type, message, writer);
  return writer.finish();
}

/**
 * Reads what {@link encodeMessage} wrote and checks everything that the message itself can show to be wrong. Data of
 * entries, proposals and chunks are views of `bytes`.
 *
 * @throws MalformedBytesError when the bytes are something else, or contradict themselves; NewerFormatError when their version
 *   or their type is unknown to this program.
 */
export function decodeMessage(bytes: Uint8Array): PeerMessage {
  const reader = new ByteReader(bytes);
  const version = reader.u8();
  if (version !== messageFormatVersion) {
    throw new NewerFormatError(`a message has format ${version}, this program reads ${messageFormatVersion}`);
  }
  const typeByte = reader.u8();
  const type = types[typeByte - 1];
  if (type === undefined) {
    throw new NewerFormatError(`a message is of type ${typeByte}, which this program does not know`);
  }
  const envelope: Envelope = {
    from: readName(reader),
    fromInstance: readName(reader),
    to: readName(reader),
    term: reader.u53(),
  };
  // The readers spread the envelope last: V8 adds the properties that follow a spread on a slow path.
  const message = bodyCodecs[type].read(reader, envelope);
  reader.end();
  return message;
}

/** About how many bytes the message takes on the wire; cheap, and close for every large one. */
export function estimateBytes(message: PeerMessage): number {
  if (message.type === 'appendEntries') {
    return message.entries.reduce((sum, entry) => sum + entryBytes(entry), overheadBytes);
  }
  if (message.type === 'installSnapshot') {
    return overheadBytes + message.data.length + message.snapshot.configuration.members.length * overheadBytes;
  }
  if (message.type === 'propose') {
    return message.proposals.reduce((sum, { data }) => sum + data.length + 128, overheadBytes);
  }
  return overheadBytes;
}

function writeBody<T extends PeerMessageType>(type: T, message: MessageOf<T>, writer: ByteWriter): void {
  bodyCodecs[type].write(message, writer);
}
