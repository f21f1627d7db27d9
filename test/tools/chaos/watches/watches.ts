import { setMaxListeners } from 'node:events';
import { abortAfter } from '../../../../src/cluster/client/abort-after.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { pick, shuffled } from '../../../support/draw.js';
import { WriteIndex } from '../checks/write-index.js';
import { Client } from '../workload/client.js';
import type { ClientParts } from '../workload/client.js';
import { jsonOf, send } from '../workload/http-request.js';
import type { Finding } from '../workload/observation.js';
import { numberIn } from '../workload/reads.js';
import { putKey } from '../workload/writes.js';
import { Follower } from './follower.js';
import type { FollowerParts } from './follower.js';
import { Ledger } from './ledger.js';
import { lastKey, manners } from './manner.js';

/** What the readers of a run went through. */
export interface WatchCounts {
  readonly readers: number;
  readonly events: number;
  readonly connections: number;
  readonly gone: number;
}

/** Within this time after the last write every reader has it, in milliseconds. */
const reachedWithinMs = 60_000;

/** Places from which the changes are read once more in the end, at each node. */
const lastPlaces = 3;

/** Names of the readers' links. */
export const readerNames: readonly string[] = manners.map((_, number) => `r${number}`);

/** Clients that follow changes at whatever node, while everything goes wrong. */
export class Watches {
  private readonly ledger = new Ledger();
  private readonly followers: Follower[];

  constructor(private readonly parts: ClientParts) {
    this.followers = manners.map((manner, number) => {
      const name = at(readerNames, number);
      return this.follower({ name, linkName: name, manner, pinned: null });
    });
  }

  get counts(): WatchCounts {
    const sum = (name: keyof Follower['counts']): number =>
      this.followers.reduce((total, { counts }) => total + counts[name], 0);
    const [events, connections, gone] = [sum('events'), sum('connections'), sum('gone')];
    return { readers: this.followers.length, events, connections, gone };
  }

  start(): void {
    for (const follower of this.followers) {
      follower.start();
    }
  }

  /**
   * Once everything is healed and nobody writes: sees that every reader comes to the end, and reads at each node what its
   * history still has, from the beginning and from some of the ids that were sent.
   */
  async finish(signal: AbortSignal): Promise<void> {
    const { cluster, random } = this.parts;
    const patience = abortAfter(reachedWithinMs, [signal]);
    const last = await this.writeLast(patience.signal);
    const oldest = await this.oldest();
    const places = this.ledger.revisions.filter((revision) => revision > oldest);
    const lastReaders: Follower[] = [];
    for (const node of cluster.nodes) {
      for (const since of [oldest, ...shuffled(random, places).slice(0, lastPlaces)]) {
        const name = `a reader of ${node.id} after ${since}`;
        const follower = this.follower({ name, linkName: 'r0', manner: at(manners, 1), pinned: { node, since } });
        follower.start();
        lastReaders.push(follower);
      }
    }
    const all = [...this.followers, ...lastReaders];
    setMaxListeners(all.length, patience.signal);
    await Promise.all(all.map((follower) => follower.reach(last, patience.signal)));
    patience.stop();
    await Promise.all(all.map((follower) => follower.stop()));
    for (const follower of all) {
      await follower.compare(pick(random, cluster.nodes));
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.followers.map((follower) => follower.stop()));
  }

  /** Judges the readers by each other, and by the writes. */
  judge(): Finding[] {
    return this.ledger.judge(new WriteIndex(this.parts.recorder.observations));
  }

  private follower(setting: Pick<FollowerParts, 'name' | 'linkName' | 'manner' | 'pinned'>): Follower {
    return new Follower({ ...this.parts, random: this.parts.random.fork(), ledger: this.ledger, ...setting });
  }

  /** Writes the key that every reader follows. @returns The last revision; 0 where it is not acknowledged in time. */
  private async writeLast(patience: AbortSignal): Promise<number> {
    const client = new Client(at(readerNames, 0), this.parts);
    const manner = { isRepeatable: true, paddingBytes: 0, patience };
    const { revision } = await putKey(client, { key: lastKey, condition: {} }, manner);
    client.close();
    if (revision === null) {
      this.parts.recorder.find({ check: 'watches', text: 'the last write was not acknowledged' });
    }
    return revision ?? 0;
  }

  /** The first revision of the history, after which every change can be read. */
  private async oldest(): Promise<number> {
    const { httpPort: port } = at(this.parts.cluster.nodes, 0).plan;
    const path = '/key?revision=0&limit=1';
    const answer = await send(false, { port, method: 'GET', path, timeoutMs: reachedWithinMs });
    return answer.status === 200 ? 0 : numberIn(jsonOf(answer), 'oldest');
  }
}
