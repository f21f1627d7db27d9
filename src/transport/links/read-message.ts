import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import type { PeerMessage } from '../../consensus/ports/member-messages.js';
import type { NodeId } from '../../raft/index.js';
import { decodeMessage } from '../wire/message-codec.js';
import type { InboundFrame } from './frame-socket.js';

/**
 * Decodes a frame, and checks that its message is from the peer of its connection and for this node.
 *
 * @returns Null if it is not. The connection is closed then.
 */
export function readMessage({ link, payload }: InboundFrame, ownId: NodeId | null): PeerMessage | null {
  const { peer } = link;
  if (!link.isOpen || peer === null) {
    return null;
  }
  const message = decode(payload);
  if (message === 'malformedMessage' || message === 'unknownMessage') {
    link.fail(message);
  } else if (message.from !== peer.nodeId || message.fromInstance !== peer.instanceId) {
    link.fail('wrongSender');
  } else if (message.to !== ownId) {
    link.fail('wrongReceiver');
  } else {
    return message;
  }
  return null;
}

function decode(payload: Uint8Array): PeerMessage | 'malformedMessage' | 'unknownMessage' {
  try {
    return decodeMessage(payload);
  } catch (error) {
    if (error instanceof MalformedBytesError) {
      return error instanceof NewerFormatError ? 'unknownMessage' : 'malformedMessage';
    }
    throw error;
  }
}
