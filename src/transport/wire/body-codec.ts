import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import type { PeerMessage, PeerMessageType } from '../../consensus/ports/member-messages.js';
import type { Envelope } from '../../raft/index.js';

export type MessageOf<T extends PeerMessageType> = Extract<PeerMessage, { type: T }>;

/** The fields of one type of message behind the envelope. */
export interface BodyCodec<T extends PeerMessageType> {
  write(message: MessageOf<T>, writer: ByteWriter): void;
  /** @throws MalformedBytesError when a field is out of bounds or two of them contradict each other. */
  read(reader: ByteReader, envelope: Envelope): MessageOf<T>;
}
