import type { ForeignGreeting, LocalIdentity } from '../../consensus/ports/peer-transport.port.js';
import type { InstanceId, NodeId } from '../../raft/index.js';
import { decodeGreeting, encodeHello, encodeRefusal, judgeHello, ownVersions } from '../wire/hello.js';
import type { ChannelKind, Hello, ProtocolVersions } from '../wire/hello.js';
import type { RefusalReason } from '../wire/link-fault.js';

/**
 * What follows from the first frame of the other side. `answer`, if any, is sent first.
 *
 * `refused.by`: the side that refuses.
 */
export type Verdict =
  | { readonly kind: 'accepted'; readonly peer: Hello; readonly answer: Uint8Array | null }
  | {
      readonly kind: 'refused';
      readonly by: 'us' | 'peer';
      readonly reason: RefusalReason;
      /** Id that the other side gave; null: none. */
      readonly from: NodeId | null;
      readonly answer: Uint8Array | null;
    };

/** One side of the exchange of greetings on one connection. */
export interface Handshake {
  /** What this side sends as soon as it is connected; null: it waits for the other. */
  opening(): Uint8Array | null;
  /** @throws MalformedBytesError if the bytes are not a greeting. */
  judge(firstFrame: Uint8Array): Verdict;
}

/** The node that a connection is meant for. */
export interface DialledNode {
  readonly nodeId: NodeId;
  /** Null: any, for a member that has not introduced itself yet. */
  readonly instanceId: InstanceId | null;
}

/** A node that belongs to a cluster, and the versions that it speaks. */
export interface Greeter {
  readonly own: LocalIdentity & { readonly clusterId: string };
  readonly versions: ProtocolVersions;
}

/** The side that dialled `node`. */
export function diallerHandshake(greeter: Greeter, node: DialledNode, channel: ChannelKind): Handshake {
  const { own, versions } = greeter;
  return {
    opening: () => encodeHello(helloOf(greeter, node, channel)),
    judge: (firstFrame) => {
      const greeting = decodeGreeting(firstFrame, versions);
      if (greeting.kind === 'refusal') {
        return { kind: 'refused', by: 'peer', reason: greeting.reason, from: null, answer: null };
      }
      const reason = greeting.kind === 'hello' ? judgeAnswer(own, node, greeting.hello) : 'protocolVersion';
      if (greeting.kind !== 'hello' || reason !== null) {
        const from = greeting.kind === 'hello' ? greeting.hello.nodeId : null;
        return { kind: 'refused', by: 'us', reason: reason ?? 'protocolVersion', from, answer: null };
      }
      return { kind: 'accepted', peer: greeting.hello, answer: null };
    },
  };
}

/**
 * The side that was dialled.
 *
 * @param self - This node when the greeting arrives; `own` null before it has an identity.
 * @param onForeign - Called for a greeting that names this node and comes from a cluster that it is not in.
 */
export function acceptorHandshake(
  self: () => { readonly own: LocalIdentity | null; readonly versions: ProtocolVersions },
  onForeign: (greeting: ForeignGreeting) => void,
): Handshake {
  return {
    opening: () => null,
    judge: (firstFrame) => {
      const { own, versions } = self();
      // Another cluster may have a lower level than this one.
      const greeting = decodeGreeting(firstFrame, { min: ownVersions.min, max: versions.max });
      if (greeting.kind === 'refusal') {
        return { kind: 'refused', by: 'peer', reason: greeting.reason, from: null, answer: null };
      }
      if (greeting.kind === 'otherVersion') {
        return refusal('protocolVersion', null);
      }
      return own === null
        ? refusal('noCluster', greeting.hello.nodeId)
        : judgeGreeting({ own, versions }, greeting.hello, onForeign);
    },
  };
}

/** The side that was dialled from an address that it does not serve. Nothing that a stranger sends has an effect. */
export const strangerHandshake: Handshake = { opening: () => null, judge: () => refusal('publicAddress', null) };

function judgeGreeting(
  { own, versions }: { readonly own: LocalIdentity; readonly versions: ProtocolVersions },
  hello: Hello,
  onForeign: (greeting: ForeignGreeting) => void,
): Verdict {
  const reason = judgeHello(own, hello);
  if ((reason === 'noCluster' || reason === 'foreignCluster') && hello.toNodeId === own.nodeId) {
    const { clusterId, nodeId, toInstanceId } = hello;
    onForeign({ clusterId, fromNodeId: nodeId, expectedInstanceId: toInstanceId });
  }
  if (reason !== 'foreignCluster' && hello.versions.max < versions.min) {
    return refusal('protocolVersion', null);
  }
  if (reason !== null || own.clusterId === null) {
    return refusal(reason ?? 'noCluster', hello.nodeId);
  }
  const answer = helloOf({ own: { ...own, clusterId: own.clusterId }, versions }, hello, hello.channel);
  return { kind: 'accepted', peer: hello, answer: encodeHello(answer) };
}

function judgeAnswer(own: LocalIdentity, node: DialledNode, hello: Hello): RefusalReason | null {
  if (hello.nodeId !== node.nodeId) {
    return 'otherNode';
  }
  if (node.instanceId !== null && hello.instanceId !== node.instanceId) {
    return 'otherInstance';
  }
  return judgeHello(own, hello);
}

function helloOf({ own, versions }: Greeter, to: DialledNode, channel: ChannelKind): Hello {
  return {
    versions,
    clusterId: own.clusterId,
    nodeId: own.nodeId,
    instanceId: own.instanceId,
    toNodeId: to.nodeId,
    toInstanceId: to.instanceId,
    channel,
  };
}

function refusal(reason: RefusalReason, from: NodeId | null): Verdict {
  return { kind: 'refused', by: 'us', reason, from, answer: encodeRefusal(reason) };
}
