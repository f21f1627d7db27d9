import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { StartingError } from '../../consensus/callers/consensus.errors.js';
import { Enrollment } from '../../consensus/enrollment.js';
import { Replica } from '../../consensus/replica.js';
import { RaftService } from '../../consensus/raft.service.js';
import { foundingClusterId, foundingPosition } from '../../consensus/start/founding.js';
import type { Founder } from '../../consensus/start/founding.js';
import { assert } from '../../lib/assert.js';
import { QuietLog } from '../../lib/quiet-log.js';
import { certificateFault } from '../../tls/certificate-fault.js';
import { askMember, memberUrl, parseAnswer } from '../asking/ask-member.js';
import { MemberClient } from '../asking/member-client.js';
import { emptyNodes, nameOf, nextStep, peerReportSchema } from './founding-step.js';
import type { FoundingStep, PeerReport } from './founding-step.js';
import { resolvePeers } from './resolve-peers.js';
import type { PeerPlace } from './resolve-peers.js';

/** Longest wait for one answer, and the pause between two rounds, in milliseconds. */
const ANSWER_TIMEOUT_MS = 2000;
const PAUSE_MS = 250;

/** Characters of a refusal that are logged. */
const SHOWN_TEXT_MAX = 300;

/**
 * Bootstraps a cluster from several empty nodes: each asks all addresses again and again, reports which nodes it sees, and follows
 * `nextStep`.
 */
@Injectable()
export class Bootstrap {
  private sees: readonly string[] = [];
  /** Set before anything is stored: from then on this node counts as one of that cluster. */
  private founding: { readonly clusterId: string; readonly founders: readonly Founder[] } | null = null;

  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly replica: Replica,
    private readonly enrollment: Enrollment,
    private readonly raft: RaftService,
    private readonly client: MemberClient,
  ) {}

  /**
   * Resolves once this empty node is a member.
   *
   * @param signal - Ends the attempts: `run` rejects then.
   * @returns False if there is a cluster that it must join first.
   * @throws FoundingRefusedError if a cluster that knows the id of this node contacts it.
   */
  async run(signal: AbortSignal): Promise<boolean> {
    const log = new QuietLog(new Logger('Node'), performance);
    for (;;) {
      const step = await this.look(signal);
      switch (step.kind) {
        case 'join':
          return false;
        case 'adopt':
          await this.enrollment.join(step.clusterId);
          return true;
        case 'found':
          await this.found(step.founders);
          return true;
        case 'wait':
          log.waiting('', `waiting to bootstrap the cluster: ${step.reason}`);
      }
      await sleep(PAUSE_MS * (0.5 + Math.random()), undefined, { signal });
    }
  }

  /** What this node reports to the others. @throws StartingError before its data are loaded. */
  report(): PeerReport {
    const { identity } = this.replica;
    if (identity === null) {
      throw new StartingError('this node is loading its data');
    }
    const { nodeId, instanceId } = identity;
    const { haddr: httpAddr, raddr: raftAddr, bootstrapExpect } = this.settings;
    const { clusterId, configuration, configurationIndex } = this.raft.status();
    const known = configuration.members.map(founderOf);
    return {
      ...{ nodeId, instanceId, httpAddr, raftAddr, expect: bootstrapExpect },
      clusterId: clusterId ?? this.founding?.clusterId ?? null,
      members: known.length > 0 ? known : (this.founding?.founders.map(founderOf) ?? []),
      isFounding: known.length > 0 ? configurationIndex === foundingPosition.index : this.founding !== null,
      sees: [...this.sees],
    };
  }

  private async look(signal: AbortSignal): Promise<FoundingStep> {
    const { identity } = this.replica;
    assert(identity !== null, 'the node knows who it is');
    const places = await resolvePeers(this.settings.join);
    if (places === null) {
      return { kind: 'wait', reason: 'a name of --join does not resolve' };
    }
    const answers = await Promise.all(places.map((place) => ask(place, { signal, client: this.client })));
    signal.throwIfAborted();
    const reports = answers.flatMap(({ report }) => report ?? []);
    const refusals = answers.flatMap(({ refusal }) => refusal ?? []);
    this.sees = emptyNodes(reports).map(nameOf);
    const { nodeId: id, instanceId } = identity;
    const { bootstrapExpect: expect } = this.settings;
    const step = nextStep({ own: { id, instanceId }, expect, addressCount: places.length, reports });
    return step.kind === 'wait' ? { ...step, reason: [step.reason, ...refusals].join('; ') } : step;
  }

  private async found(founders: readonly Founder[]): Promise<void> {
    this.founding = { clusterId: foundingClusterId(founders), founders };
    await this.enrollment.bootstrap(founders);
  }
}

/** What a node reports, or why it does not talk to this one. Null and null: it does not answer, as while it starts. */
interface PeerAnswer {
  readonly report: PeerReport | null;
  readonly refusal: string | null;
}

async function ask(
  { address, name }: PeerPlace,
  options: { readonly signal: AbortSignal; readonly client: MemberClient },
): Promise<PeerAnswer> {
  try {
    const question = { method: 'GET', body: null, timeoutMs: ANSWER_TIMEOUT_MS, name, ...options } as const;
    const { status, text } = await askMember(memberUrl(address, '/cluster/founding', options.client), question);
    const refusal =
      status === 401 || status === 403 ? `${address} answers ${status}: ${text.slice(0, SHOWN_TEXT_MAX)}` : null;
    return { report: status === 200 ? parseAnswer(peerReportSchema, text) : null, refusal };
  } catch (error) {
    const fault = certificateFault(String((error as NodeJS.ErrnoException).code));
    return { report: null, refusal: fault && `${address}: ${fault}` };
  }
}

function founderOf({ id, instanceId, httpAddr, raftAddr }: Founder): Founder {
  return { id, instanceId, httpAddr, raftAddr };
}
