import { Injectable } from '@nestjs/common';
import { clockSkewMsMax } from '../../shared/protocol/clock-skew.js';
import type { ClusterWarnings, StorageProtection, Warning } from '../../shared/protocol/cluster.js';
import { unprotected } from '../../consensus/ports/log-store.port.js';
import { RaftService } from '../../consensus/raft.service.js';
import { nameResolver } from '../../shared/io/name-resolver.js';
import { asyncStandbyWarning } from '../../shared/rules/async-standby.js';
import { JwtVerifier } from '../../services/jwt/jwt-verifier.js';
import { NodeTls } from '../../platform/tls/node-tls.js';
import { MemberClient } from '../client/member-client.js';
import { clockWarnings } from './clock-warnings.js';
import { encryptionWarnings } from './encryption-warnings.js';

/** All that a frozen member costs. It allows for a TLS handshake between regions. */
const reportTimeoutMs = 750;

interface Finding {
  readonly member: string;
  readonly warnings: readonly Warning[];
  /** See `MemberClock`. Null if it did not report. */
  readonly aheadMs: number | null;
  /** Missing until it has loaded its data. */
  readonly storage?: StorageProtection | undefined;
}

/**
 * Finds faults in what a member depends on, which fail some clients while consensus works. They are not alarms: programs stop a rollout
 * for an alarm, and a rollout may be the repair.
 */
@Injectable()
export class WarningService {
  constructor(
    private readonly raft: RaftService,
    private readonly members: MemberClient,
    private readonly verifier: JwtVerifier,
    private readonly tls: NodeTls,
  ) {}

  ofNode(): Warning[] {
    const dnsProblems = nameResolver.problems().join('; ');
    const detailsByCode: readonly (readonly [string, readonly (string | null | undefined)[]])[] = [
      ['ISSUER_KEYS_MISSING', this.verifier.issuers.map((issuer) => issuer.warning)],
      ['CERTIFICATE_INVALID', [this.tls.http?.warning, this.tls.peers?.warning]],
      ['DNS_DEGRADED', dnsProblems === '' ? [] : [`${dnsProblems}. Check the names and the name servers`]],
      ['ASYNC_STANDBY', this.raft.hasAsyncStandby ? [asyncStandbyWarning] : []],
      ['REMNANTS', this.raft.protection?.remnants ?? []],
    ];
    const member = this.raft.status().nodeId;
    return detailsByCode.flatMap(([code, details]) =>
      details.filter((detail) => typeof detail === 'string').map((detail) => ({ code, member, detail })),
    );
  }

  protection(): StorageProtection {
    const { encryptionKey, erasedIndex, hasRemnants, needsOperator } = this.raft.protection ?? unprotected;
    return { encryptionKey, erasedIndex, hasRemnants, needsOperator };
  }

  async ofCluster(): Promise<Required<ClusterWarnings>> {
    const findings = await this.survey(undefined);
    const clocks = findings.flatMap(({ member, aheadMs }) => (aheadMs === null ? [] : [{ member, aheadMs }]));
    const storage = findings.flatMap((each) =>
      each.storage === undefined ? [] : { member: each.member, ...each.storage },
    );
    return {
      warnings: [
        ...clockWarnings(clocks),
        ...encryptionWarnings(storage),
        ...findings.flatMap(({ warnings }) => warnings),
      ],
      unchecked: findings.filter(({ aheadMs }) => aheadMs === null).map(({ member }) => member),
      storage,
    };
  }

  /** Whether a majority of the members, including this one, agrees with its wall clock. */
  async isClockConfirmed(signal: AbortSignal): Promise<boolean> {
    const findings = await this.survey(signal);
    const agreeing = findings.filter(({ aheadMs }) => aheadMs !== null && Math.abs(aheadMs) <= clockSkewMsMax);
    return 2 * agreeing.length > findings.length;
  }

  /** Also asks members without contact to the leader, since a warning may be the reason. */
  private async survey(signal: AbortSignal | undefined): Promise<Finding[]> {
    const { nodeId, configuration } = this.raft.status();
    const others = configuration.members.filter(({ id }) => id !== nodeId);
    const findings = await Promise.all(others.map((member) => this.ask(member, signal)));
    // This node comes after the requests, whose lookups may reveal a problem of DNS.
    const storage = this.raft.protection === null ? undefined : this.protection();
    return [{ member: nodeId, warnings: this.ofNode(), aheadMs: 0, storage }, ...findings];
  }

  private async ask(
    { id: member, httpAddr }: Readonly<Record<'id' | 'httpAddr', string>>,
    signal: AbortSignal | undefined,
  ): Promise<Finding> {
    const { report, invalidCertificate } = await this.members.warningReport(httpAddr, {
      timeoutMs: reportTimeoutMs,
      signal,
    });
    if (invalidCertificate !== null) {
      const detail = `${this.raft.status().nodeId} cannot connect to it: ${invalidCertificate}. Check the certificate, its CA and the clocks`;
      return { member, aheadMs: null, warnings: [{ code: 'CERTIFICATE_INVALID', member, detail }] };
    }
    // The address may have passed to another node.
    if (report === null || (report.node?.id ?? member) !== member) {
      return { member, aheadMs: null, warnings: [] };
    }
    // A node learns its instance from its data.
    const storage = report.node?.instanceId ? report.storage : undefined;
    return { member, aheadMs: Date.parse(report.time) - Date.now(), warnings: report.warnings, storage };
  }
}
