import { setTimeout as sleep } from 'node:timers/promises';
import { Backoff } from '../../shared/lib/backoff.js';
import type { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import type { JoiningNode } from '../client/join-request.js';
import type { MemberClient } from '../client/member-client.js';
import type { Joined } from '../dto/members.dto.js';
import { TokenModeMissingError } from '../../services/token/token-monitor.js';
import { resolvePeers } from '../../platform/network/resolve-peers.js';
import type { PeerAddress } from '../../platform/network/resolve-peers.js';

/** Longest wait for one response, in milliseconds; above the time that a member waits for a leader by default. */
const ATTEMPT_TIMEOUT_MS = 10_000;

/** The members refuse this node for good: the operator must change something. */
export class JoinRefusedError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'JoinRefusedError';
  }
}

export interface JoinOptions {
  /** HTTP addresses of members, `host:port`; asked in turn. */
  readonly targets: readonly string[];
  /** Has members that follow name the leader, instead of asking it. */
  readonly viaLeader?: boolean;
  /** Whether this node would exit in a cluster that has data and no root token. As a voter, it would take a vote with it. */
  readonly needsTokenMode?: boolean;
  readonly self: JoiningNode;
  /** Ends the attempts: `joinCluster` rejects with its reason. */
  readonly signal: AbortSignal;
  readonly log: ThrottledLogger;
  readonly client: MemberClient;
  /** Pauses between two rounds over all targets. */
  readonly backoff?: Backoff;
}

/**
 * Asks members to add this node until one does. Names are resolved on every attempt.
 *
 * @returns The cluster that this node belongs to from now on.
 * @throws JoinRefusedError when a member refuses for good; TokenModeMissingError; the reason of the signal when that ends it.
 */
export async function joinCluster(options: JoinOptions): Promise<Joined> {
  const { targets, self, viaLeader = false, signal, log, client } = options;
  const { backoff = new Backoff({ firstMs: 200, maxMs: 5000 }, Math) } = options;
  for (;;) {
    // A name may stand for several members. One that does not resolve is tried as it is, which gives the reason.
    const peers = (await resolvePeers(targets)) ?? targets.map((address): PeerAddress => ({ address }));
    for (const { address: target, name } of peers) {
      const call = { name, timeoutMs: ATTEMPT_TIMEOUT_MS, signal };
      if (options.needsTokenMode === true && (await client.hasDataWithoutRoot(target, call))) {
        throw new TokenModeMissingError();
      }
      const outcome = await client.join(target, self, { ...call, viaLeader });
      if (outcome.kind === 'joined') {
        return { clusterId: outcome.clusterId, members: outcome.members };
      }
      if (outcome.kind === 'refused') {
        throw new JoinRefusedError(`${target} refuses this node: ${outcome.reason}`);
      }
      log.waiting(target, `waiting to join through ${target}: ${outcome.reason}`);
    }
    await sleep(backoff.nextMs(), undefined, { signal }).catch(() => {
      signal.throwIfAborted();
    });
  }
}
