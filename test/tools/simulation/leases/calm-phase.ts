import { encodeText } from '../../../../src/shared/lib/bytes.js';
import { encodeCommand, leaseLevel } from '../../../../src/state-machine/index.js';
import type { Command, KeyValueStore } from '../../../../src/state-machine/index.js';
import type { Random } from '../../../../src/shared/lib/random.js';
import { holds } from '../checkers/violation.js';
import { uniform } from '../../../support/draw.js';
import type { SimCluster } from '../sim-cluster.js';
import type { SimProcess } from '../sim-process.js';
import type { SimWorld } from '../sim-world.js';
import { electionTimeoutMs, logRate } from '../sim-world.js';

/** Everything ends this long after its time at the latest, and so much later for each change of the leader, in milliseconds. */
const lateMs = 2000;
const changeMs = 1000;

const ttlMs = { from: 1000, until: 8000 };
const changesMax = 3;

/** Election timeouts after which a lease must have ended, whatever was counted. */
const timeoutsMax = 60;

/** The rest of I35: a lease and a key end in time in a cluster where nothing else happens but changes of the leader. */
export class CalmPhase {
  private readonly random: Random;
  private readonly rate: number;
  private readonly timeoutMs: number;

  constructor(
    private readonly world: SimWorld,
    private readonly cluster: SimCluster,
  ) {
    this.random = world.random.leases.fork();
    this.rate = logRate(world.parameters);
    this.timeoutMs = electionTimeoutMs(world.parameters);
  }

  run(): void {
    const first = this.leader;
    if (first === null || first.stateMachine.level < leaseLevel) {
      return;
    }
    const time = Math.round(uniform(this.random, ttlMs));
    const id = this.random.between({ from: 1, until: 2 ** 40 });
    this.world.watch.clients.begin('calm', this.world.timeline.nowMs);
    propose(first, { kind: 'lease', step: 'grant', id, ttlMs: time });
    const entries = [{ key: 'calm', value: encodeText('"calm"') }];
    propose(first, { kind: 'put', entries, condition: null, lifetime: { ttlMs: time } });
    this.follow(
      time,
      ({ store }) => store.read().leases.find(id) !== undefined || store.read().keyspace.get('calm') !== undefined,
    );
  }

  /** Changes the leader now and then, and counts the time in which there is one. */
  private follow(time: number, isThere: (state: { readonly store: KeyValueStore }) => boolean): void {
    const { timeline } = this.world;
    const changes = this.random.between({ from: 0, until: changesMax + 1 });
    for (let change = 0; change < changes; change += 1) {
      timeline.after(uniform(this.random, { from: 0, until: time / this.rate }), () => {
        this.changeLeader();
      });
    }
    const endMs = timeline.nowMs + timeoutsMax * this.timeoutMs;
    const terms = new Set<number>();
    let [ledMs, hasBegun] = [0, false];
    for (let leader = this.leader; !hasBegun || leader === null || isThere(leader.stateMachine); leader = this.leader) {
      const sinceMs = timeline.nowMs;
      hasBegun ||= leader !== null && isThere(leader.stateMachine);
      holds(timeline.runNext() && sinceMs < endMs, 'I35', () => `something of ${time} ms never ends`);
      if (leader !== null && leader === this.leader) {
        terms.add(leader.state.currentTerm);
        ledMs += timeline.nowMs - sinceMs;
      }
      const lateness = ledMs * this.rate - time;
      const boundMs = lateMs + changeMs * Math.max(0, terms.size - 1);
      holds(
        lateness <= boundMs,
        'I35',
        () => `something of ${time} ms is there ${lateness} ms later, in ${terms.size} terms`,
      );
    }
    this.world.coverage.add('endedAfterElection', terms.size > 1 ? 1 : 0);
  }

  private changeLeader(): void {
    const { leader } = this;
    if (leader === null) {
      return;
    }
    if (this.random.chance(0.5)) {
      leader.submit({ type: 'transferLeadership', target: null });
      return;
    }
    const host = this.cluster.host(leader.nodeId);
    this.cluster.crash(host);
    this.world.timeline.after(2 * this.timeoutMs, () => {
      this.cluster.start(host);
    });
  }

  /** The only leader; null while there is none, or while one does not know that there is another. */
  private get leader(): SimProcess | null {
    const [leader, ...others] = this.cluster.leaders;
    return leader === undefined || others.length > 0 ? null : leader;
  }
}

function propose(leader: SimProcess, command: Command): void {
  const ignore = (): void => undefined;
  const data = encodeCommand({ idempotency: null, command });
  leader.propose({ kind: 'command', data }, { resolve: ignore, reject: ignore }, 1_000);
}
