import { ByteReader, ByteWriter, MalformedBytesError } from '../../shared/lib/bytes.js';
import type { LocalIdentity } from '../../consensus/ports/peer-transport.port.js';
import type { InstanceId, NodeId } from '../../raft/index.js';
import { nameBytesMax, readName } from './bounded-text.js';
import { refusalReasons } from './link-fault.js';
import type { RefusalReason } from './link-fault.js';

/** What a connection carries: `bulk` is for snapshots, so that they never delay a heartbeat. */
export type ChannelKind = 'raft' | 'bulk';

/** Versions of the protocol that a program speaks, both included. */
export interface ProtocolVersions {
  readonly min: number;
  readonly max: number;
}

/** What this program speaks. Each version stands for a level of the replicated state (ADR 19), and the lowest for the last release. */
export const ownVersions: ProtocolVersions = { min: 12, max: 13 };

/** A version is its level plus this. */
const levelZeroVersion = 3;

/** What this program speaks in a cluster of that level: programs that cannot read it are refused. */
export function versionsAt(level: number): ProtocolVersions {
  return { min: Math.max(ownVersions.min, levelZeroVersion + level), max: ownVersions.max };
}

/** Highest level that a program with these versions reads. */
export function levelOf({ max }: ProtocolVersions): number {
  return max - levelZeroVersion;
}

/** The first frame in either direction: identifies the sender and the node that it wants to reach. */
export interface Hello {
  readonly versions: ProtocolVersions;
  readonly clusterId: string;
  readonly nodeId: NodeId;
  readonly instanceId: InstanceId;
  readonly toNodeId: NodeId;
  /** Null: the sender takes any instance. */
  readonly toInstanceId: InstanceId | null;
  readonly channel: ChannelKind;
}

/** The kinds of first frames. */
export type Greeting =
  | { readonly kind: 'hello'; readonly hello: Hello }
  | { readonly kind: 'refusal'; readonly reason: RefusalReason }
  | { readonly kind: 'otherVersion'; readonly versions: ProtocolVersions };

/** Longest first frame in bytes: unknown senders can use little memory. */
export const helloBytesMax = 2048;

const magic = 0x72_64_62_70;
const kindHello = 1;
const kindRefusal = 2;
const channels: readonly ChannelKind[] = ['raft', 'bulk'];

/** magic u32, kind u8, versions 2 * u8: so far the same in every version; then the rest of this one. */
export function encodeHello(hello: Hello): Uint8Array {
  return start(kindHello, hello.versions)
    .text(hello.clusterId)
    .text(hello.nodeId)
    .text(hello.instanceId)
    .text(hello.toNodeId)
    .text(hello.toInstanceId ?? '')
    .u8(channels.indexOf(hello.channel))
    .finish();
}

/** Notifies the peer why its greeting was refused. */
export function encodeRefusal(reason: RefusalReason): Uint8Array {
  return start(kindRefusal, ownVersions).u8(refusalReasons.indexOf(reason)).finish();
}

/**
 * Reads a first frame. Bytes behind it are left alone where the sender speaks newer versions too.
 *
 * @param own - What this node speaks.
 * @throws MalformedBytesError when it is none.
 */
export function decodeGreeting(bytes: Uint8Array, own: ProtocolVersions = ownVersions): Greeting {
  const reader = new ByteReader(bytes);
  if (reader.u32() !== magic) {
    throw new MalformedBytesError('not a peer handshake');
  }
  const kind = reader.u8();
  const versions = { min: reader.u8(), max: reader.u8() };
  if (kind === kindRefusal) {
    return { kind: 'refusal', reason: refusalReasons[reader.u8()] ?? 'protocolVersion' };
  }
  if (kind !== kindHello || versions.min > versions.max) {
    throw new MalformedBytesError('not a peer handshake');
  }
  if (versions.min > own.max || versions.max < own.min) {
    return { kind: 'otherVersion', versions };
  }
  const hello = readHello(reader, versions);
  if (versions.max <= ownVersions.max) {
    reader.end();
  }
  return { kind: 'hello', hello };
}

/**
 * Why `own` refuses the sender of `hello`; null: it accepts it.
 *
 * That the sender is no member, or a member on another disk, is no reason: the configuration here may lag
 * (Ongaro 2014 §4.1).
 */
export function judgeHello(own: LocalIdentity, hello: Hello): RefusalReason | null {
  if (own.clusterId === null) {
    return 'noCluster';
  }
  if (hello.clusterId !== own.clusterId) {
    return 'foreignCluster';
  }
  if (hello.toNodeId !== own.nodeId) {
    return 'otherNode';
  }
  if (hello.toInstanceId !== null && hello.toInstanceId !== own.instanceId) {
    return 'otherInstance';
  }
  return null;
}

function start(kind: number, versions: ProtocolVersions): ByteWriter {
  return new ByteWriter(256).u32(magic).u8(kind).u8(versions.min).u8(versions.max);
}

function readHello(reader: ByteReader, versions: ProtocolVersions): Hello {
  const clusterId = readName(reader);
  const nodeId = readName(reader);
  const instanceId = readName(reader);
  const toNodeId = readName(reader);
  const toInstanceId = reader.text(nameBytesMax);
  const channel = channels[reader.u8()];
  if (channel === undefined) {
    throw new MalformedBytesError('the channel has an unknown type');
  }
  return {
    versions,
    clusterId,
    nodeId,
    instanceId,
    toNodeId,
    toInstanceId: toInstanceId === '' ? null : toInstanceId,
    channel,
  };
}
