import type { Patch } from './cluster/build.js';
import type { ChaosOptions } from './options.js';
import type { ScenarioName } from './scenarios/run-scenario.js';

/** A build with a fault that the runs must find, or they show nothing. */
export interface WeakenedBuild {
  readonly patches: readonly Patch[];
  /** What brings the fault to light. */
  readonly provoke:
    | { readonly kind: 'faults'; readonly options: Partial<ChaosOptions> }
    | { readonly kind: 'scenario'; readonly name: ScenarioName };
}

/** Snapshots all the time, and nothing of the log behind them. A long history would make them rare. */
const eagerSnapshots = ['-snapshot-entries', '100', '-log-keep-entries', '0', '-history-bytes-max', '0'];

/** Nothing of the history is dropped. */
const longHistory = ['-history-bytes-max', String(64 * 1024 * 1024)];

export const weakenedBuilds: Readonly<Record<string, WeakenedBuild>> = {
  /** A write is acknowledged when the leader alone has it on disk. */
  'early-ack': {
    patches: [
      {
        file: 'raft/replication/commit.js',
        from: 'majorityValue(state.configuration.voterIds,',
        to: 'majorityValue([state.config.nodeId],',
      },
    ],
    provoke: { kind: 'faults', options: { faults: ['isolate-leader', 'kill-leader'] } },
  },
  /** A change of the members does not wait for the one before. */
  'membership-race': {
    patches: [
      {
        file: 'raft/membership/change-membership.js',
        from: 'if (state.log.configurationIndex > state.commitIndex) {',
        to: 'if (state.log.configurationIndex < 0) {',
      },
    ],
    provoke: { kind: 'scenario', name: 'membership-race' },
  },
  /** The response to one batch of reads also serves those that were forwarded later. */
  'reused-batch': {
    patches: [
      {
        file: 'raft/state/forwarded-reads.js',
        from: 'sent.splice(0, count)',
        to: 'sent.splice(0)',
      },
    ],
    provoke: { kind: 'scenario', name: 'reused-batch' },
  },
  /** A snapshot leaves out which writes were answered already. */
  'forgotten-keys': {
    patches: [
      {
        file: 'state-machine/key-value-store.js',
        from: 'const frozen = this.settled.freeze();',
        to: 'const frozen = { ...this.settled.freeze(), idempotency: { items: [], count: 0 } };',
      },
    ],
    provoke: {
      kind: 'faults',
      options: { faults: ['kill-leader', 'kill-follower'], flags: eagerSnapshots },
    },
  },
  /** A reader that comes from another node goes on with the changes that this node is about to send. */
  'lost-on-the-way': {
    patches: [
      {
        file: 'services/watch/hub/hub.js',
        from: 'new Position(begin.revision)',
        to: 'new Position(Math.max(begin.revision, this.front.revision))',
      },
    ],
    provoke: { kind: 'faults', options: { flags: longHistory } },
  },
  /** A node that is behind a reader's place serves it at once, from where the node is. */
  'early-cursor': {
    patches: [
      {
        file: 'services/watch/watch-begin.js',
        from: 'await this.barrier.wait(context, freshness);',
        to: `if (cursor !== null) {
          return { revision: Math.min(cursor, this.store.revision()), withPresent: false };
        }`,
      },
    ],
    provoke: { kind: 'faults', options: { faults: ['isolate-one'], flags: longHistory } },
  },
};

/** The build of that name; undefined where there is none. */
export function weakenedBuild(name: string): WeakenedBuild | undefined {
  return Object.hasOwn(weakenedBuilds, name) ? weakenedBuilds[name] : undefined;
}
