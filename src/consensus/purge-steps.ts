import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { keyEraseLevel } from '../shared/rules/erase-level.js';
import { Metrics } from '../platform/metrics/metrics.js';
import { Clock } from './ports/clock.port.js';
import { LogStore } from './ports/log-store.port.js';
import type { Obstacle } from './ports/log-store.port.js';
import { StateMachine } from './ports/state-machine.port.js';
import type { LogIndex } from '../raft/index.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import type { RaftNode } from './raft-node.js';
import { Replica } from './replica.js';

/** The steps of a purge that wait for the loop and the other members. They reject if the node stops or reloads meanwhile. */
@Injectable()
export class PurgeSteps {
  private readonly logger = new Logger('Storage');
  private readonly pollMs: number;

  constructor(
    @Inject(CONSENSUS_SETTINGS) settings: ConsensusSettings,
    private readonly replica: Replica,
    private readonly log: LogStore,
    private readonly stateMachine: StateMachine,
    private readonly clock: Clock,
    private readonly metrics: Metrics,
  ) {
    this.pollMs = settings.heartbeatIntervalMs;
  }

  /** Resolves once the storage may be purged for the erase at `index`. */
  async awaitPurgePoint(node: RaftNode, index: LogIndex, signal: AbortSignal): Promise<void> {
    while (node.loop.purgeIndex < index) {
      node.submit({ type: 'purge' });
      await this.pause(node, signal);
    }
  }

  /**
   * Scrubs in a turn. If the cluster cannot spare this node, it scrubs only small tables.
   *
   * @returns The milliseconds that the turn took; null if there was none.
   */
  async scrub(node: RaftNode, signal: AbortSignal): Promise<number | null> {
    if (this.stateMachine.level < keyEraseLevel || !(await this.awaitTurn(node, signal))) {
      await this.log.scrub(this.ifLarge(node));
      return null;
    }
    this.logger.log('it is the turn of this node to scrub its storage, so its requests can be slow');
    const sinceMs = this.clock.nowMs();
    const holding = setInterval(node.submit, this.pollMs, { type: 'scrub', step: 'hold' });
    try {
      await this.log.scrub(null);
      return this.clock.nowMs() - sinceMs;
    } finally {
      clearInterval(holding);
      node.submit({ type: 'scrub', step: 'release' });
    }
  }

  private async awaitTurn(node: RaftNode, signal: AbortSignal): Promise<boolean> {
    const { scrubTurns } = node.loop;
    do {
      const wasLeader = node.core.state.isLeader;
      node.submit({ type: 'scrub', step: 'wait' });
      await this.pause(node, signal);
      this.metrics.scrubTransfers.inc(Number(wasLeader && !node.core.state.isLeader));
    } while (scrubTurns.verdict === 'queued');
    const isGranted = scrubTurns.verdict === 'granted';
    node.submit({ type: 'scrub', step: isGranted ? 'hold' : 'release' });
    return isGranted;
  }

  private ifLarge(node: RaftNode): Obstacle {
    const { config, configuration } = node.core.state;
    const tooLarge = 'it is too large to be scrubbed while';
    if (configuration.voterIds.filter((id) => id !== config.nodeId).length < configuration.quorumSize) {
      return { text: `${tooLarge} the node runs, with fewer than three voters. Restart the node`, needsOperator: true };
    }
    return this.stateMachine.level < keyEraseLevel
      ? {
          text: `${tooLarge} the feature level is below ${keyEraseLevel}. Raise it, or restart the node`,
          needsOperator: true,
        }
      : { text: `${tooLarge} the other voters are no healthy majority. The node waits for them`, needsOperator: false };
  }

  private async pause(node: RaftNode, signal: AbortSignal): Promise<void> {
    await sleep(this.pollMs, undefined, { signal });
    if (this.replica.node !== node) {
      throw new Error('the node has loaded its data again');
    }
  }
}
