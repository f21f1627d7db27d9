/** An application on the built client with its default options. It reports how each of its steps ends. */
import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode, RaftdbClient, RaftdbError } from 'raftdb-client';
import type { HeldLock } from 'raftdb-client';
import type { ApplicationArgument } from '../cluster/applications.js';
import { nowMs } from '../holders/settings.js';
import { applicationPrefix, counterKey } from './protocol.js';
import type { Activity, Step } from './protocol.js';

const pauseMs = 500;
const valueKey = `${applicationPrefix}value`;
const { endpoints, access } = JSON.parse(process.argv[2] ?? '') as ApplicationArgument;
const stopping = new AbortController();
let endpoint = '';
const client = new RaftdbClient({
  endpoints,
  ...access,
  onAttempt: (attempt) => {
    endpoint = attempt.status === 200 ? attempt.endpoint : endpoint;
  },
});

process.once('disconnect', () => process.exit());
process.once('message', () => {
  stopping.abort();
});
// A watch resumes by itself after any fault, so its error ends the process.
void watch();
await Promise.all([
  repeat('put', () => client.put(valueKey, `at ${nowMs()}`)),
  repeat('get', () => client.get(valueKey, { level: 'consistent' })),
  repeat('update', () => client.update<string>(counterKey, (count = '0') => String(Number(count) + 1))),
  repeat('invalid put', violateSchema),
  repeat('lock', () => client.lock(`${applicationPrefix}lock`, { ttl: '10s', value: 'holder' }, hold)),
]);
await client.close();
process.exit();

/** Any error but the client's ends the process, which is a finding. */
async function repeat(activity: Activity, step: () => Promise<unknown>): Promise<void> {
  while (!stopping.signal.aborted) {
    try {
      await step();
      report(activity, null);
    } catch (error) {
      if (!(error instanceof RaftdbError)) {
        throw error;
      }
      report(activity, `${error.code}: ${error.message}`);
    }
    await pause();
  }
}

async function violateSchema(): Promise<void> {
  try {
    await client.put(counterKey, 'text');
  } catch (error) {
    if (hasCode(error, 'SCHEMA_VIOLATION') || hasCode((error as Error).cause, 'SCHEMA_VIOLATION')) {
      return;
    }
    throw error;
  }
  throw new Error('a value that violates the schema was stored');
}

async function hold({ signal }: HeldLock): Promise<void> {
  while (!stopping.signal.aborted) {
    signal.throwIfAborted();
    report('lock', null);
    await pause();
  }
}

async function watch(): Promise<void> {
  for await (const event of client.watch({ keys: [valueKey] })) {
    // In a run without a history, every change arrives as a gap.
    if (event.type === 'change' || event.type === 'gone') {
      report('watch', null);
    }
  }
}

function pause(): Promise<void> {
  return sleep(pauseMs, undefined, { signal: stopping.signal }).catch(() => undefined);
}

function report(activity: Activity, error: string | null): void {
  process.send?.({ activity, endMs: nowMs(), error, endpoint } satisfies Step);
}
