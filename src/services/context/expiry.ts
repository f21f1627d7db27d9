import { unknownExpiry } from '../../shared/protocol/expiry.js';
import { Problem } from './problem.js';

/** The deadline and the scope within which a request may take effect (ADR 36). */
export interface Expiry {
  /** In log time. */
  readonly expiresMs: number;
  /** Includes the epoch. Null if the client only asks for the log time. */
  readonly clusterId: string | null;
  /**
   * For a cluster change, the log index or term of the state that it applies to. Otherwise 0, which is always outdated.
   */
  readonly version: number;
}

const form = /^(\d{1,15})@([^/;,\s]+)(?:\/(\d{1,15}))?$/;

/** @throws Problem INVALID_PARAMETER. */
export function parseExpiry(text: string): Expiry {
  if (text === unknownExpiry) {
    return { expiresMs: 0, clusterId: null, version: 0 };
  }
  const [, time, clusterId, version = 0] = form.exec(text) ?? [];
  if (clusterId === undefined) {
    throw new Problem(
      'INVALID_PARAMETER',
      'Raftdb-Expiry must be TIME@SCOPE, with the time in whole milliseconds. Send 0 to get logTimeMs and scope.',
    );
  }
  return { expiresMs: Number(time), clusterId, version: Number(version) };
}

/** Formats the scope: the part of an expiry that clients send back unchanged. */
export function scopeText(clusterId: string, version: number | undefined): string {
  return version === undefined ? clusterId : `${clusterId}/${version}`;
}
