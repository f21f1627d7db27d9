/** One replica of a Nest application that uses locks in every way. It imports the built package, as users do. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { hasCode, RaftdbClient, RaftdbError } from 'raftdb-client';
import type { HeldLock } from 'raftdb-client';
import { heldLock, RaftdbModule, WithLock } from 'raftdb-client/nestjs';
import { abortAfter } from '../../../../src/cluster/client/abort-after.js';
import { Random } from '../../../../src/shared/lib/random.js';
import { exponential, pick, spread } from '../../../support/draw.js';
import type { ApplicationArgument } from '../cluster/applications.js';
import { observeWork } from './observe-work.js';
import type { Report, Usage } from './reports.js';
import { holdersPrefix, nowMs, outageMs, periodMs, timeoutMs, ttlMs } from './settings.js';

const { name: app, seed, endpoints, access } = JSON.parse(process.argv[2] ?? '') as ApplicationArgument;
const ttl = `${ttlMs}ms`;
const stopping = new AbortController();

/** Mean pause of a caller between two calls, and after a failed one, in milliseconds. */
const thinkMs = 200;
const backoffMs = 1500;

@Injectable()
class Service {
  /** Calls a method with the same lock: not at all, once, twice in parallel, or without waiting for it. */
  @WithLock(`${holdersPrefix}method`, { ttl })
  async outer(random: Random, detached: Promise<unknown>[]): Promise<void> {
    await work('@WithLock', heldLock(), drawDurationMs(random));
    const nested = Array.from({ length: pick(random, [0, 1, 2]) }, () => tolerating(this.inner(random)));
    if (random.chance(0.3)) {
      detached.push(...nested);
    } else {
      await Promise.all(nested);
    }
  }

  @WithLock(`${holdersPrefix}method`, { ttl })
  async inner(random: Random): Promise<void> {
    await work('nested @WithLock', heldLock(), drawDurationMs(random));
  }

  @WithLock(`${holdersPrefix}periodic`, { ttl, oncePer: `${periodMs}ms` })
  async periodic(onRun: () => void): Promise<void> {
    onRun();
    await work('oncePer', heldLock(), 50);
  }
}

@Module({
  imports: [RaftdbModule.forRoot({ endpoints, ...access, timeoutMs, attemptMs: timeoutMs / 2 })],
  providers: [Service],
})
class Application {}

setMaxListeners(0);
process.once('disconnect', () => process.exit());
process.once('message', () => {
  stopping.abort();
});
const context = await NestFactory.createApplicationContext(Application);
const [client, service] = [context.get(RaftdbClient), context.get(Service)];
const seeds = new Random(seed);
await Promise.all([
  ...['a', 'b', 'c'].map((name) => repeat((random) => takeTurn(holdersPrefix + name, random))),
  repeat(stand),
  repeat(callMethod),
  callEachPeriod(),
]);
await context.close();
// The callback follows all earlier reports.
process.send?.({ kind: 'note', name: 'applications' } satisfies Report, () => process.exit());

async function repeat(step: (random: Random) => Promise<void>): Promise<void> {
  const random = seeds.fork();
  while (!stopping.signal.aborted) {
    const isResolved = await tolerating(step(random));
    await sleep(exponential(random, isResolved ? thinkMs : backoffMs));
  }
}

/** Some callers give up, by `waitMs` or by their signal, at any moment. */
async function takeTurn(lock: string, random: Random): Promise<void> {
  if (random.chance(0.005)) {
    return blockUnder(lock);
  }
  const durationMs = drawDurationMs(random);
  const waitMs = random.chance(0.2) ? pick(random, [0, 100, 500]) : undefined;
  const patience = abortAfter(random.chance(0.2) ? spread(random, { from: 5, to: 1000 }) : 60_000, [stopping.signal]);
  try {
    await client.lock(lock, { ttl, waitMs, signal: patience.signal }, (held) => work('lock()', held, durationMs));
  } catch (error) {
    if (!patience.signal.aborted && !hasCode(error, 'LOCKED')) {
      throw error;
    }
    report({ kind: 'note', name: 'callers that gave up' });
  } finally {
    patience.stop();
  }
}

/** Blocks the whole process beyond the TTL. Such work is told by the rejection of `lock()`, and trusted if that resolves. */
async function blockUnder(lock: string): Promise<void> {
  const ran = await client.lock(lock, { ttl }, ({ fence }) => {
    report({ kind: 'note', name: 'blocked processes' });
    const startMs = nowMs();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, outageMs);
    return { fence, startMs, endMs: nowMs() };
  });
  report({ kind: 'work', app, usage: 'lock()', lock, ...ran, trustedUntilMs: ran.endMs, wasTold: false });
}

/** One candidacy. It is withdrawn after a while, so that faults also meet candidates that have never led. */
async function stand(random: Random): Promise<void> {
  const candidacy = abortAfter(spread(random, { from: 10_000, to: 40_000 }), [stopping.signal]);
  const progress = { hasLed: false, stoodMs: 0 };
  const timer = setInterval(() => (progress.stoodMs += 100), 100);
  const lead = async (held: HeldLock): Promise<void> => {
    progress.hasLed = true;
    await work('elect()', held, spread(random, { from: 300, to: 2 * ttlMs }));
    // A deposed leader rejects with Node's AbortError, like any work that passes its signal on.
    await sleep(0, undefined, { signal: held.signal });
  };
  const reason = await client
    .elect(`${holdersPrefix}leader`, { ttl, signal: candidacy.signal }, lead)
    .then(() => 'elect() resolved', String);
  clearInterval(timer);
  candidacy.stop();
  if (!candidacy.signal.aborted) {
    report({ kind: 'resignation', app, reason, ...progress });
  }
}

async function callMethod(random: Random): Promise<void> {
  const detached: Promise<unknown>[] = [];
  await service.outer(random, detached).finally(() => Promise.all(detached));
}

/** Like a scheduler, it does not wait for the call of the previous period. */
async function callEachPeriod(): Promise<void> {
  const calls: Promise<void>[] = [];
  const { signal } = stopping;
  while (await sleep(periodMs - (nowMs() % periodMs), true, { signal }).catch(() => false)) {
    calls.push(callPeriodic());
    // A timer can fire a millisecond early.
    await sleep(10);
  }
  await Promise.all(calls);
}

async function callPeriodic(): Promise<void> {
  let ranMs: number | null = null;
  const earliestMs = nowMs();
  const call = service.periodic(() => (ranMs = nowMs()));
  const calledMs = [earliestMs, nowMs()] as const;
  const isResolved = await tolerating(call);
  report({ kind: 'call', app, calledMs, ranMs, isResolved, endMs: nowMs() });
}

async function work(usage: Usage, { name: lock, fence, signal }: HeldLock, durationMs: number): Promise<void> {
  report({ kind: 'work', app, usage, lock, fence, ...(await observeWork(signal, durationMs)) });
}

/** Most work is short, for many handovers. Some needs keepalives. */
function drawDurationMs(random: Random): number {
  return random.chance(0.02) ? outageMs : spread(random, { from: 50, to: 400 });
}

/**
 * Faults make calls fail with errors of the client. Any other error ends the process, which is a finding.
 *
 * @returns Whether the call resolved.
 */
async function tolerating(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (!(error instanceof RaftdbError)) {
      throw error;
    }
    report({ kind: 'note', name: `calls rejected with ${error.code}` });
    return false;
  }
}

function report(message: Report): void {
  process.send?.(message);
}
