/**
 * What a request spends its time on.
 *
 * - `receive`: the request body is received.
 * - `handle`: authentication, parsing, rendering, and whatever no other stage covers.
 * - `wait`: a write waits for its batch or for a leader.
 * - `replicate`: until this node knows that the entry is committed. On a follower that includes the round trip to the
 *   leader.
 * - `apply`: the state machine applies the entry, and those that were committed with it.
 * - `read`: a read waits until the state is current enough.
 * - `idle`: it waits for a lock or a change, as the client has asked.
 * - `send`: the response is sent.
 */
export const stages = ['receive', 'handle', 'wait', 'replicate', 'apply', 'read', 'idle', 'send'] as const;

export type Stage = (typeof stages)[number];

/** Records the time that one request spends in each stage. */
export interface Timeline {
  /** Ends the current stage and begins this one. A stage may recur. */
  enter(stage: Stage): void;
}
