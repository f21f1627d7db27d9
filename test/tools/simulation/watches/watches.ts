import { encodeCommand, historyLevel, levelMax } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import { holds } from '../checkers/violation.js';
import type { WatchParameters } from '../parameters.js';
import type { SimCluster } from '../sim-cluster.js';
import type { SimProcess } from '../sim-process.js';
import type { SimWorld } from '../sim-world.js';
import { electionTimeoutMs } from '../sim-world.js';
import { Follower } from './follower.js';
import { WatchServer } from './watch-server.js';

/** Election timeouts within which each reader has everything once the cluster works again. */
const timeoutsMax = 60;

/** Everybody who follows the changes in a run, and what that needs: a level with a history, and how long it is. */
export class Watches {
  private readonly servers = new WeakMap<SimProcess, WatchServer>();
  private readonly followers: Follower[] = [];
  private isHealed = false;

  constructor(
    private readonly world: SimWorld,
    private readonly cluster: SimCluster,
  ) {}

  /** Called once the founders run. Does nothing in runs without readers. */
  start(): void {
    const { watches } = this.world.parameters;
    if (watches === null) {
      return;
    }
    this.cluster.beforeStop = (process) => {
      this.servers.get(process)?.stop();
    };
    this.beginHistory(watches.historyBytesMax);
    const servers = (): WatchServer[] => this.cluster.running.map((process) => this.serverOf(process, watches));
    for (let number = 1; number <= watches.readers; number += 1) {
      const follower = new Follower(`r${number}`, this.world, { servers, sizes: watches });
      this.followers.push(follower);
      follower.run();
    }
  }

  heal(): void {
    this.isHealed = true;
    this.followers.forEach((follower) => {
      follower.heal();
    });
  }

  /** I33: after all faults end, each reader comes to the last revision, and knows it. */
  check(): void {
    const { timeline, watch, parameters } = this.world;
    if (this.leaderLevel < historyLevel) {
      return;
    }
    const { revision } = watch.reference;
    const endMs = timeline.nowMs + timeoutsMax * electionTimeoutMs(parameters);
    while (this.followers.some(({ cursor }) => cursor < revision)) {
      const cursors = (): string => this.followers.map(({ cursor }) => cursor).join(' ');
      holds(timeline.nowMs < endMs, 'I33', () => `readers wait for revision ${revision} at ${cursors()}`);
      timeline.runNext();
    }
  }

  private serverOf(process: SimProcess, parameters: WatchParameters): WatchServer {
    const server = this.servers.get(process) ?? new WatchServer(process, parameters);
    this.servers.set(process, server);
    return server;
  }

  private get leaderLevel(): number {
    return Math.max(0, ...this.cluster.leaders.map(({ stateMachine }) => stateMachine.level));
  }

  /** A cluster without older programs has the level from its first leader on; the others are raised by `Upgrades`. */
  private beginHistory(bytesMax: number): void {
    const { timeline, parameters } = this.world;
    timeline.after(electionTimeoutMs(parameters), () => {
      const leader = this.cluster.leaders.find(({ phase }) => phase === 'running');
      const store = leader?.stateMachine.store;
      if (this.isHealed || store?.peek().keyspace.history.bytesMax === bytesMax) {
        return;
      }
      if (leader !== undefined && leader.stateMachine.level >= historyLevel) {
        propose(leader, { kind: 'history', bytesMax, sinceRevision: 0, epochMs: 0 });
      } else if (leader !== undefined && parameters.olderNodes.length === 0) {
        propose(leader, { kind: 'level', level: levelMax, revisionBump: 0 });
      }
      this.beginHistory(bytesMax);
    });
  }
}

function propose(leader: SimProcess, command: Command): void {
  const ignore = (): void => undefined;
  const data = encodeCommand({ idempotency: null, command });
  leader.propose({ kind: 'command', data }, { resolve: ignore, reject: ignore }, 1_000);
}
