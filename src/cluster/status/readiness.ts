import { Inject, Injectable } from '@nestjs/common';
import { z } from 'zod';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { counted } from '../../shared/lib/counted.js';
import { MembersFile } from '../removal/members-file.js';
import { RaftService } from '../../consensus/raft.service.js';
import { exclusionWords, shownPhase } from '../../consensus/reports/raft-status.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { NodeSecrets } from '../../services/auth/node-secrets.js';
import { belowLevelMin, levelMin } from '../../shared/rules/minimum-level.js';
import { LagMonitor } from '../../services/health/lag-monitor.js';
import { JwtVerifier } from '../../services/jwt/jwt-verifier.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { PeerReach } from './peer-reach.js';

export const healthCheckSchema = z.object({ name: z.string(), ok: z.boolean(), detail: z.string() });

type HealthCheck = z.infer<typeof healthCheckSchema>;

/** Whether this node should be sent requests. */
@Injectable()
export class Readiness {
  private wasReady = false;
  private readonly peers: PeerReach;

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly store: KeyValueStore,
    private readonly secrets: NodeSecrets,
    private readonly membersFile: MembersFile,
    private readonly verifier: JwtVerifier,
    private readonly lag: LagMonitor,
  ) {
    this.peers = new PeerReach(raft);
  }

  /** All checks, passed or not. The route is public, so their details name no node and no address. */
  async checks(): Promise<HealthCheck[]> {
    const [{ usedBytes }, hasCaughtUp, unreached] = await Promise.all([
      this.raft.storageSizes(),
      this.lag.hasCaughtUp(),
      this.peers.countUnreached(this.raft.status()),
    ]);
    const status = this.raft.status();
    const checks = [
      check('process', status.phase !== 'stopping', { ok: 'serving', failed: 'shutting down' }),
      storageCheck(status, usedBytes !== null),
      check('phase', status.phase === 'running', { ok: 'running', failed: shownPhase(status.phase) }),
      check('leader', status.leaderId !== null, { ok: 'known', failed: 'unknown' }),
      lagCheck(status, hasCaughtUp, this.settings.readyLagEntriesMax),
      check('peers', unreached === 0, {
        ok: 'reached',
        failed: `no connection yet to ${unreached} of the running voters`,
      }),
      membershipCheck(status, this.membersFile.isLeaving),
      ...(status.level < levelMin ? [levelCheck(status)] : []),
      ...(this.secrets.rootDigest === null ? [] : [this.tokenCheck()]),
      ...(this.verifier.issuers.length === 0 ? [] : [this.issuerCheck()]),
    ];
    this.wasReady ||= checks.every(({ ok }) => ok);
    return checks;
  }

  private tokenCheck(): HealthCheck {
    return check('tokens', !this.secrets.isRootAwaited(this.store), {
      ok: 'known',
      failed: 'the root token is not stored yet',
    });
  }

  /**
   * Halts a rolling update before it replaces the nodes that can still verify service accounts. Neither an external
   * provider nor a new binding fails this check, since either could take all nodes from the clients that use secrets
   * (ADR 33).
   */
  private issuerCheck(): HealthCheck {
    const { issuers } = this.verifier;
    const missing = issuers.filter(({ keys }) => keys === null);
    const isBound = (name: string): boolean =>
      [...this.store.peek().auth.tokens.all()].some(({ binding }) => binding?.issuer === name);
    const mustWait =
      !this.wasReady && missing.some(({ isApiServer, settings }) => isApiServer && isBound(settings.name));
    return check('issuers', !mustWait, {
      ok: `keys of ${issuers.length - missing.length} of ${issuers.length} loaded`,
      failed: 'the keys of the Kubernetes API server are not loaded yet',
    });
  }
}

/**
 * Slow storage fails this check only if the other voters commit without it, or if there are none. When all disks are
 * slow, the cluster still serves requests, and a load balancer must keep its nodes. While the node starts, its storage
 * is not open yet, so it need not respond.
 */
export function storageCheck(status: RaftStatus, isResponding: boolean): HealthCheck {
  const { failure, phase, isStorageStalled, configuration, commitIndex, durableIndex } = status;
  if (failure !== null || phase === 'failed') {
    return check('storage', false, { ok: '', failed: 'failed' });
  }
  if (!isStorageStalled && (isResponding || phase === 'starting')) {
    return check('storage', true, { ok: 'works', failed: '' });
  }
  const keepsUp = phase === 'running' && configuration.voterIds.length > 1 && commitIndex <= durableIndex;
  return check('storage', keepsUp, { ok: 'slow', failed: isStorageStalled ? 'stalled' : 'not responding' });
}

/** A node that does not know of any committed entry does not know how far it lags. */
function lagCheck(status: RaftStatus, hasCaughtUp: boolean, lagEntriesMax: number): HealthCheck {
  const { commitIndex, lagEntries, phase, leaderId } = status;
  // If it is not running or has no leader, another check reports the cause.
  const isLate = !hasCaughtUp && phase === 'running' && leaderId !== null;
  const lag = lagEntries > 0 ? `${counted(lagEntries, 'entry is', 'entries are')} not applied yet` : 'catching up';
  return check('lag', commitIndex > 0 && lagEntries <= lagEntriesMax && !isLate, {
    ok: counted(lagEntries, 'entry', 'entries'),
    failed: commitIndex === 0 ? 'nothing was received yet' : lag,
  });
}

/** A node that has not caught up does not know the level of its cluster yet. */
function levelCheck({ level, leaderId, commitIndex, lagEntries }: RaftStatus): HealthCheck {
  const isKnown = leaderId !== null && commitIndex > 0 && lagEntries === 0;
  return { name: 'level', ok: false, detail: isKnown ? belowLevelMin(level) : 'not known yet' };
}

function membershipCheck(status: RaftStatus, isLeaving: boolean): HealthCheck {
  const { nodeId, instanceId, configuration, exclusion } = status;
  if (exclusion !== null) {
    return check('membership', false, { ok: '', failed: exclusionWords[exclusion] });
  }
  if (isLeaving) {
    return check('membership', false, { ok: '', failed: 'draining before its removal' });
  }
  const member = configuration.knows(nodeId, instanceId) ? configuration.member(nodeId) : undefined;
  if (member === undefined) {
    return check('membership', false, { ok: '', failed: 'not a member' });
  }
  if (!status.isMembershipConfirmed) {
    return check('membership', false, { ok: '', failed: 'not confirmed by a leader yet' });
  }
  const isWaiting = member.role === 'learner' && member.promote;
  return check('membership', !isWaiting, { ok: member.role, failed: 'learner awaiting promotion' });
}

function check(name: string, ok: boolean, texts: { readonly ok: string; readonly failed: string }): HealthCheck {
  return { name, ok, detail: ok ? texts.ok : texts.failed };
}
