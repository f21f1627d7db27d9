import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../../src/lib/random.js';
import { pick, uniform } from '../../../support/draw.js';
import type { Meaning } from '../workload/answers.js';
import { Client } from '../workload/client.js';
import { readValue } from '../workload/reads.js';
import { write } from '../workload/writes.js';
import { additionIn, additionText, counterKey, lockName, lockTtlMs } from './counter.js';
import { askForLock, askToKeepAlive, askToUnlock, isDecided } from './lock-requests.js';
import { Tenure } from './tenure.js';
import type { Grant } from './tenure.js';
import { WorkerLink } from './worker-link.js';
import type { RenewalState, WorkerPlan } from './worker-messages.js';

/** How long a request may wait for the lock, in milliseconds. */
const waitsMs = [500, 3000, 20_000];

/** Pause before a request is repeated, and mean pause between two turns, in milliseconds. */
const repeatMs = 100;
const thinkMs = 30;

/** Most additions of a turn; and how often one takes so long that only keepalives save the lock. */
const additionsMax = 3;
const slowChance = 0.03;

const unlockAttemptsMax = 5;

/** How long a client waits for an answer, in milliseconds. */
const answeredWithinMs = 2500;

const outcomes: Readonly<Partial<Record<Meaning, RenewalState>>> = { done: 'renewed', refused: 'refused' };

/**
 * A worker: again and again it takes the lock, adds to the counter and gives the lock back. It never looks at the clock
 * before it writes, as a program that was paused just then could not: the fence alone keeps its late writes out.
 */
class Worker {
  private readonly link = new WorkerLink();
  private readonly client: Client;
  private readonly random: Random;
  private isFinishing = false;

  constructor({ name, seed, nodes }: WorkerPlan) {
    this.random = new Random(seed);
    const ports = new Map(nodes.map(({ id, port }) => [id, port]));
    const cluster = {
      nodes: nodes.map(({ id }) => ({ id, incarnation: -1 })),
      clientPort: (_client: string, { id }: { readonly id: string }) => ports.get(id) ?? 0,
    };
    this.client = new Client(name, { cluster, recorder: this.link, random: this.random.fork() });
  }

  /** The present turn is the last one. */
  finish(): void {
    this.isFinishing = true;
  }

  async run(): Promise<void> {
    while (!this.isFinishing) {
      await this.takeTurn(this.client.nextWriteName());
      await this.client.think(thinkMs);
    }
    this.client.close();
  }

  private async takeTurn(turn: string): Promise<void> {
    const tenure = await this.acquire(turn);
    if (tenure === null) {
      return;
    }
    this.link.note('turns');
    const over = new AbortController();
    const keeping = this.keepAlive(tenure, turn, over.signal);
    let left = this.random.between({ from: 1, until: additionsMax + 1 });
    while (left > 0 && (await this.add(tenure))) {
      left -= 1;
    }
    over.abort();
    await keeping;
    await this.release(tenure);
  }

  /** Repeats the request until the lock is there. Null: its place is lost. */
  private async acquire(turn: string): Promise<Tenure | null> {
    for (let attempt = 1; ; attempt += 1) {
      const sentMs = performance.now();
      if (attempt > 1) {
        // An earlier request may have got the lock already.
        this.link.renewal(turn, 'sent');
      }
      const reply = await askForLock(this.client, turn, pick(this.random, waitsMs));
      if (reply.meaning === 'done') {
        const grant = reply.body as Grant;
        // A worker that was paused hears of it late.
        this.link.renewal(turn, 'renewed', sentMs + grant.waitedMs);
        this.link.granted({ turn, fence: grant.fence, sentMs, answeredMs: performance.now() });
        return new Tenure(grant, sentMs);
      }
      this.link.renewal(turn, isDecided(reply) ? 'refused' : 'givenUp');
      if (reply.label.endsWith('LOCK_LOST')) {
        this.link.note('places lost');
        return null;
      }
      if (!isDecided(reply)) {
        await sleep(repeatMs);
      }
    }
  }

  private async keepAlive(tenure: Tenure, turn: string, over: AbortSignal): Promise<void> {
    const intervalMs = lockTtlMs * uniform(this.random, { from: 0.2, until: 0.8 });
    let pauseMs = intervalMs;
    for (;;) {
      await sleep(pauseMs, undefined, { signal: over }).catch(() => undefined);
      if (over.aborted) {
        return;
      }
      const sentMs = performance.now();
      this.link.renewal(turn, 'sent');
      const reply = await askToKeepAlive(this.client, tenure.grant.lease);
      // A worker that was paused reads the answer late.
      const endMs = Math.min(performance.now(), sentMs + answeredWithinMs);
      this.link.renewal(turn, outcomes[reply.meaning] ?? 'givenUp', endMs);
      if (reply.meaning === 'done') {
        tenure.renewed(sentMs);
      } else if (reply.meaning === 'refused') {
        this.refused(tenure, 'a keepalive');
        return;
      }
      pauseMs = reply.meaning === 'done' ? intervalMs : repeatMs;
    }
  }

  /**
   * @returns Whether the turn may go on. Without an answer it may not: the write could still arrive after the next one, and
   * only a fence that has ended keeps it out.
   */
  private async add(tenure: Tenure): Promise<boolean> {
    const seen = await readValue(this.client, counterKey, 'consistent');
    if (seen === null) {
      return true;
    }
    await this.client.think(this.random.chance(slowChance) ? lockTtlMs : thinkMs);
    const { fence } = tenure.grant;
    const value = additionText({
      count: additionIn(seen.value).count + 1,
      name: this.client.nextWriteName(),
      fence,
    });
    const question = {
      kind: 'fencedWrite',
      method: 'PUT',
      path: `/key/${counterKey}`,
      query: `lock=${lockName}&fence=${fence}`,
      body: JSON.stringify(value),
    } as const;
    const { outcome } = await write(
      this.client,
      question,
      { isRepeatable: true, paddingBytes: 0 },
      ({ base, output }) => ({
        ...base,
        op: 'put',
        key: counterKey,
        input: { value },
        // The refusal says nothing of the key.
        ...(base.outcome === 'refused' ? { outcome: 'fail' } : { output }),
      }),
    );
    this.link.note(`additions ${outcome}`);
    if (outcome === 'refused') {
      this.refused(tenure, 'an addition');
    }
    return outcome === 'ok' || outcome === 'fail';
  }

  /** What stays without an answer is left to the time of the lease. */
  private async release(tenure: Tenure): Promise<void> {
    for (let attempt = 1; attempt <= unlockAttemptsMax; attempt += 1) {
      const reply = await askToUnlock(this.client, tenure.grant.fence);
      if (reply.meaning === 'refused' && attempt === 1) {
        this.refused(tenure, 'the release');
      }
      if (isDecided(reply)) {
        return;
      }
      await sleep(repeatMs);
    }
  }

  /** A refusal is right only when the time of the lock is over, or it was given back. */
  private refused(tenure: Tenure, what: string): void {
    this.link.note('refusals');
    const leftMs = tenure.leftMs(performance.now());
    if (leftMs > 0) {
      const text = `${what} of ${this.client.linkName} under ${tenure.text}, was refused ${Math.round(leftMs)} ms before the end of the lock`;
      this.link.find({ check: 'rightful holders', text });
    }
  }
}

const worker = new Worker(JSON.parse(process.argv[2] ?? '') as WorkerPlan);
process.on('message', () => {
  worker.finish();
});
process.on('disconnect', () => {
  process.exit();
});
await worker.run();
process.disconnect();
