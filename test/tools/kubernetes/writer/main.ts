/** Runs in a pod: writes through the service as an application would, and takes orders on standard input. */
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { RaftdbClient, RaftdbError } from '../../../../packages/client/src/index.js';
import type { AttemptReport } from '../../../../packages/client/src/index.js';
import { raftdbApplication } from '../../../support/failover/raftdb-application.js';
import { Traffic } from '../../../support/failover/traffic.js';
import type { Connection, Order, Report } from './protocol.js';

/** Each keeps its own connection, so that the service spreads them over the pods. */
const clientCount = 8;
const intervalMs = 500;
const fillValueBytes = 500_000;
const fillKeysMax = 4000;
const failedAttemptsMax = 20;
/** The service leaves a given pod without any of their watches in fewer than 1 of 1,000 runs. */
const applicationCount = 18;
const eventWaitMs = 10_000;

const written = new Map<string, { readonly value: string; readonly number: number }>();
let total = 0;
let period = newPeriod();
const failedAttempts: { readonly endMs: number; readonly text: string }[] = [];
let connection: Connection = { endpoints: '' };
const clients: RaftdbClient[] = [];
const inFlight: Promise<void>[] = [];
let traffic: Traffic | undefined;

for await (const line of createInterface({ input: process.stdin })) {
  process.stdout.write(`${JSON.stringify(await obey(JSON.parse(line) as Order))}\n`);
}
process.exit(0);

async function obey(order: Order): Promise<unknown> {
  if (order.kind === 'connect') {
    ({ connection } = order);
    const former = clients.splice(0);
    clients.push(...Array.from({ length: clientCount }, () => new RaftdbClient({ ...connection, onAttempt })));
    await Promise.all(inFlight);
    await Promise.all(former.map((client) => client.close()));
    clients.forEach((client, slot) => void keepWriting(client, slot));
    return null;
  }
  if (order.kind === 'startTraffic') {
    traffic = await startTraffic();
    return null;
  }
  if (order.kind === 'finishTraffic') {
    return traffic?.finish(eventWaitMs) ?? null;
  }
  const client = new RaftdbClient({ ...connection, timeoutMs: 120_000 });
  return (order.kind === 'check' ? check(client) : fill(client)).finally(() => client.close());
}

async function keepWriting(client: RaftdbClient, slot: number): Promise<void> {
  await sleep((slot * intervalMs) / clientCount);
  while (clients[slot] === client) {
    inFlight[slot] = write(client);
    await inFlight[slot];
    await sleep(intervalMs);
  }
}

async function write(client: RaftdbClient): Promise<void> {
  const [key, value] = [`app/${randomUUID()}`, randomUUID()];
  const startMs = performance.now();
  for (;;) {
    try {
      await client.put(key, value);
      break;
    } catch (error) {
      period.errors.add(String(error));
      await sleep(intervalMs);
    }
  }
  written.set(key, { value, number: total });
  total += 1;
  period.acknowledged += 1;
  const pauseMs = performance.now() - startMs;
  if (pauseMs > period.pauseMs) {
    const failures = failedAttempts.filter(({ endMs }) => endMs >= startMs).map(({ text }) => text);
    period.pauseMs = pauseMs;
    period.pauseDetail = `until ${new Date().toISOString()}; failed attempts: ${failures.join(', ') || 'none'}`;
  }
}

function onAttempt({ code, ms }: AttemptReport): void {
  if (code !== null) {
    failedAttempts.push({ endMs: performance.now(), text: `${code} after ${Math.round(ms)} ms` });
    failedAttempts.splice(0, failedAttempts.length - failedAttemptsMax);
  }
}

function newPeriod(): { acknowledged: number; pauseMs: number; pauseDetail: string; errors: Set<string> } {
  return { acknowledged: 0, pauseMs: 0, pauseDetail: '', errors: new Set() };
}

/** Its clients have default options, and run until this process ends. */
async function startTraffic(): Promise<Traffic> {
  const witness = new RaftdbClient(connection);
  const applications = Array.from({ length: applicationCount }, (_, place) =>
    raftdbApplication(`app${place}`, { client: new RaftdbClient(connection), witness }),
  );
  return new Traffic(await Promise.all(applications), intervalMs);
}

/** Waits for the writes in flight and one more, so that a pause counts for the step that caused it. */
async function check(client: RaftdbClient): Promise<Report> {
  await Promise.all([...inFlight, write(client)]);
  const report = { ...period, errors: [...period.errors], total };
  period = newPeriod();
  const missing = new Map(written);
  for await (const item of client.list('app/', { level: 'consistent', pageSize: 1000 })) {
    if (missing.get(item.key)?.value === item.value) {
      missing.delete(item.key);
    }
  }
  missing.forEach((_, key) => written.delete(key));
  return { ...report, lost: [...missing.values()].map(({ number }) => number) };
}

/** @returns The number of keys under fill/ when the store refused the next. */
async function fill(client: RaftdbClient): Promise<number> {
  for (let count = 0; count < fillKeysMax; count += 1) {
    try {
      await client.put(`fill/${count}`, 'x'.repeat(fillValueBytes));
    } catch (error) {
      if (error instanceof RaftdbError && error.code === 'STORAGE_FULL') {
        return count;
      }
      throw error;
    }
  }
  throw new Error('the store never refused a write');
}
