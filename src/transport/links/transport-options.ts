import type { RenewedCertificates } from '../../platform/tls/renewed-certificates.js';

/** Limits and times of the peer port. Every number is a whole one above 0, `bindPort` apart. */
export interface TransportOptions {
  /** Name or IP address to listen on. */
  readonly bindHost: string;
  /** 0: any free port; `PeerServer.boundPort` has it. */
  readonly bindPort: number;
  /** Largest message in bytes, either way. The same on every member. */
  readonly frameBytesMax: number;
  /** Bytes that wait to be sent to one peer. */
  readonly outboxBytesMax: number;
  /** A message that waited longer is dropped: its sender has given up or repeated it. */
  readonly outboxAgeMaxMs: number;
  /** How long a connection may take to come up. A lookup that takes longer serves a later dial. */
  readonly dialTimeoutMs: number;
  /** Longest pause between two dials of a peer. */
  readonly dialBackoffMaxMs: number;
  /** How long a connection may stay without its greeting. */
  readonly helloTimeoutMs: number;
  /** How long a message may take from its first byte to its last. */
  readonly frameTimeoutMs: number;
  /** Open connections that others dialled. */
  readonly peerConnectionsMax: number;
  /** Null: connections are not secure. */
  readonly tls: PeerTls | null;
}

export interface PeerTls {
  readonly certificates: RenewedCertificates;
  /** Names in the certificates of members; empty: all that their authority has signed. */
  readonly names: readonly string[];
  /** Whether members without TLS are taken and dialled too. */
  readonly takesPlain: boolean;
}

/** Injection token of {@link TransportOptions}. */
export const TRANSPORT_OPTIONS = Symbol('TRANSPORT_OPTIONS');

/** Bytes that one socket may hold; the rest waits in the outbox, where it can still be dropped. */
export const socketBytesMax = 1024 * 1024;

/** Messages that wait to be sent to one peer. */
export const outboxMessagesMax = 65_536;

/** First pause after a failed dial; it doubles up to `dialBackoffMaxMs`. */
export const dialBackoffFirstMs = 50;

/** After a connection that lasted this long, in milliseconds, the pauses start small again. */
export const stableAfterMs = 1000;

/** Interval of the probes on a connection, in milliseconds. */
export const probeIntervalMs = 1000;

/** Probe intervals without a byte after which the side that dialled closes the connection. */
export const dialledSilentProbesMax = 4;

/** The same for the other side. It waits longer, since only the side that dialled can connect again. */
export const acceptedSilentProbesMax = 10;

/** How long a bulk connection is kept without a message. */
export const bulkIdleMs = 30_000;

/** How long a connection that is being closed may take to send what it holds. */
export const closeGraceMs = 500;
