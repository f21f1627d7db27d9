import { setMaxListeners } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { at } from '../../../../src/lib/assert.js';
import { abortAfter } from '../../../../src/cluster/asking/abort-after.js';
import type { FinalState } from '../checks/final-state.js';
import { Client } from '../workload/client.js';
import type { ClientParts } from '../workload/client.js';
import type { Finding } from '../workload/observation.js';
import { readKey } from '../workload/reads.js';
import type { Workload } from '../workload/workload.js';
import { additionIn, counterKey } from './counter.js';
import { Crew } from './crew.js';
import { Holders } from './holders.js';
import { askForLock, askToUnlock } from './lock-requests.js';
import { Pulse } from './pulse.js';
import { Renewals } from './renewals.js';
import type { Grant } from './tenure.js';
import { checkFences, checkHandovers, handoversOf } from './turns.js';
import type { Handover } from './turns.js';
import { Witnesses } from './witnesses.js';
import type { Granted } from './worker-messages.js';

/** How long the last turns may take once everything is healed, in milliseconds. */
const finishedWithinMs = 60_000;

/** Mean pause before the last request is repeated, in milliseconds. */
const repeatMs = 50;

/**
 * Workers in processes of their own add to one counter, each when it has the lock, while nodes and workers are killed, paused
 * and cut off. Whatever happens, no addition is lost, nobody loses the lock before its time, and it is never without a
 * holder for long.
 */
export class Locks implements Workload {
  readonly crew: Crew;
  private readonly client: Client;
  private readonly holders: Holders;
  private readonly renewals = new Renewals();
  private readonly pulse: Pulse;
  private readonly witnesses: Witnesses;
  private readonly granted: Granted[] = [];
  /** Nobody begins another turn; nobody follows the lock any more. */
  private readonly finishing = new AbortController();
  private readonly stopping = new AbortController();
  private waiting: Promise<void> = Promise.resolve();
  private running: Promise<unknown> = Promise.resolve();

  constructor(
    names: readonly string[],
    private readonly parts: ClientParts,
  ) {
    const { cluster, recorder, random } = parts;
    setMaxListeners(0, this.finishing.signal, this.stopping.signal);
    this.client = new Client(at(names, 0), { ...parts, random: random.fork() });
    this.pulse = new Pulse(cluster);
    this.holders = new Holders(cluster, (finding) => {
      recorder.find(finding);
    });
    this.witnesses = new Witnesses(cluster, { recorder, random: random.fork() });
    const { holders, renewals } = this;
    const granted = (lock: Granted): void => {
      this.granted.push(lock);
    };
    this.crew = new Crew(names, { ...parts, random: random.fork(), holders, renewals, granted });
  }

  start(): void {
    const { signal } = this.stopping;
    this.waiting = this.witnesses.run(this.finishing.signal);
    this.running = Promise.all([this.pulse.run(signal), this.holders.run(signal), this.crew.start()]);
  }

  /** The last turn is taken here: after it nobody holds the lock, and every node has the same keys for good. */
  async finish(): Promise<void> {
    const patience = abortAfter(finishedWithinMs, []);
    setMaxListeners(0, patience.signal);
    await this.crew.finish(patience.signal);
    this.finishing.abort();
    await this.waiting;
    const turn = this.client.nextWriteName();
    let grant: Grant | null = null;
    while (grant === null && !patience.signal.aborted) {
      const reply = await askForLock(this.client, turn, finishedWithinMs);
      grant = reply.meaning === 'done' ? (reply.body as Grant) : null;
      await this.client.think(repeatMs);
    }
    const released = grant === null ? null : await askToUnlock(this.client, grant.fence);
    if (released?.meaning !== 'done') {
      this.parts.recorder.find({ check: 'locks', text: 'the last turn was not taken after everything was healed' });
    }
    patience.stop();
    await readKey(this.client, counterKey, 'consistent');
    await this.stop();
  }

  async stop(): Promise<void> {
    this.finishing.abort();
    this.stopping.abort();
    this.witnesses.close();
    await Promise.all([this.running, this.waiting]);
    await this.crew.stop();
    // Stays with the folder of a run that failed.
    const lines = this.handovers.map((handover) => `${JSON.stringify(handover)}\n`);
    await writeFile(join(this.parts.cluster.plan.folder, 'turns.jsonl'), lines.join(''));
  }

  close(): void {
    this.client.close();
  }

  judge(states: readonly FinalState[]): readonly Finding[] {
    const { handovers } = this;
    const longestMs = handovers.reduce((longest, { afterMs }) => Math.max(longest, afterMs), 0);
    this.parts.recorder.measure('longest time without a holder, in ms', Math.round(longestMs));
    return [
      ...checkHandovers(handovers),
      ...checkFences(this.granted, this.holders.inOrder),
      ...this.checkCounter(states),
    ];
  }

  private get handovers(): readonly Handover[] {
    const told = new Set(this.granted.map(({ turn }) => turn));
    const calmAfter = (moment: number): number => this.pulse.calmAfter(moment);
    return handoversOf(this.holders.inOrder, {
      // A node renews the lease when it learns that its request has the lock, which may be late.
      renewedMs: ({ turn, atMs }, until) =>
        Math.max(this.renewals.lastOf(turn, until, calmAfter), told.has(turn) ? 0 : calmAfter(atMs)),
      ledMs: (period) => this.pulse.ledMs(period),
      termsBegun: (period) => this.pulse.termsBegun(period),
    });
  }

  /** The counter has every addition that was acknowledged, and besides only those whose answer was lost. */
  private checkCounter(states: readonly FinalState[]): Finding[] {
    const done = this.parts.recorder.observations.filter(({ operation }) => {
      const isAddition = operation.op === 'put' && operation.key === counterKey;
      const name = isAddition ? additionIn(operation.input.value).name : '';
      return isAddition && (operation.outcome === 'ok' || this.holders.additions.has(name));
    });
    return states.flatMap(({ nodeId, items }) => {
      const { count } = additionIn(items.find(({ key }) => key === counterKey)?.value);
      const text = `the counter of ${nodeId} is ${count} after ${done.length} additions`;
      return count === done.length ? [] : [{ check: 'additions', text }];
    });
  }
}
