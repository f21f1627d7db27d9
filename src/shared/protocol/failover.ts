/*
 * How a client tells a failed node from a slow one (ADR 37).
 */

/** The response to `GET /probe`. The node that sends it has just completed a consistent read. */
export interface ProbeResult {
  /** Whether a member has stopped responding to the leader, or has stopped storing entries. */
  readonly degraded: boolean;
}

/** A parameter of `Accept` that asks for heartbeats on a watch. */
export const heartbeatParameter = 'heartbeat=true';

/** The response header that confirms heartbeats. Its value is their interval in milliseconds. */
export const heartbeatHeader = 'raftdb-heartbeat-ms';
