/**
 * Why a greeting is refused. The order is the wire form: append only.
 *
 * - `protocolVersion`: the two programs share no version.
 * - `noCluster`: the receiver belongs to no cluster yet.
 * - `foreignCluster`: the two belong to different clusters.
 * - `otherNode`: the address leads to a node of another name.
 * - `otherInstance`: the receiver's disk is not the one that the sender knows, so it was wiped or replaced.
 * - `publicAddress`: the sender has no certificate, and its address is not one of the `AllowedAddresses`.
 */
export const refusalReasons = [
  'protocolVersion',
  'noCluster',
  'foreignCluster',
  'otherNode',
  'otherInstance',
  'publicAddress',
] as const satisfies readonly string[];

export type RefusalReason = (typeof refusalReasons)[number];

/**
 * Why a connection is closed by this side.
 *
 * - `notAPeer`: the first bytes are no greeting: another protocol, or noise.
 * - `frameTooLong`, `checksum`: a frame breaks its limit or was changed on its way.
 * - `helloTimeout`, `frameTimeout`: a greeting or a frame took too long.
 * - `malformedMessage`: the bytes are no message.
 * - `unknownMessage`: they have a version or a type that this program does not know, as newer programs may send.
 * - `wrongSender`, `wrongReceiver`: a message names others than its connection does.
 * - `silent`: nothing arrived for several probe intervals.
 */
export type LinkFault =
  | 'notAPeer'
  | 'frameTooLong'
  | 'checksum'
  | 'helloTimeout'
  | 'frameTimeout'
  | 'malformedMessage'
  | 'unknownMessage'
  | 'wrongSender'
  | 'wrongReceiver'
  | 'silent';

/** The reasons as the refused side logs them. */
export const refusalTexts: Readonly<Record<RefusalReason, string>> = {
  protocolVersion: 'it speaks no protocol version in common with this program',
  noCluster: 'it is loading its data or belongs to no cluster yet',
  foreignCluster: 'it belongs to another cluster',
  otherNode: 'its address leads to a node of another name',
  otherInstance: 'its data are not those that the cluster admitted: the disk was wiped or replaced',
  publicAddress: 'it refuses the public address of this node: use TLS, or add that address to its --accept-networks',
};
