import { medians } from '../figures.js';
import { cpuTimeUs } from '../processes.js';
import type { System } from '../systems/system.js';
import { sendUntilTaken } from './send-until-taken.js';
import { sendInTurn } from './send.js';
import { entryOf, requestsOf } from './workloads.js';
import type { Workload } from './workloads.js';

/** In one request that stores several keys; the size of a body is limited. */
const KEYS_PER_FILL = 100;
const FILLS_AT_ONCE = 16;

/** A block is repeated when the leader changed, up to so many attempts. */
const ATTEMPTS_MAX = 3;

/** A system is warm when its rate did not grow by 3 % in three blocks in a row, or after the last block. */
const STEADY_BLOCKS = 3;
const WARM_UP_SECONDS = 2;
const GAIN_MIN = 0.03;
const WARM_UP_BLOCKS_MAX = 20;

/** Figures of one workload on one system for some seconds. */
export interface Block {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Processor time of all processes of the system per request; NaN where it is unknown. */
  readonly cpuUs: number;
}

/**
 * Sends requests for some seconds, and again if the leader changed meanwhile.
 *
 * @throws Error when one answer is not 2xx, or the leader changes every time.
 */
export async function runBlock(system: System, workload: Workload, seconds: number): Promise<Block> {
  const requests = requestsOf(workload, system.dialect);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const [url = ''] = await system.urls();
    const cpuBefore = cpuTimeUs(system.pids);
    const result = await sendInTurn({ url, clients: workload.clients, seconds, requests });
    const cpuUs = (cpuTimeUs(system.pids) - cpuBefore) / result.count;
    if ((await system.urls())[0] === url) {
      return { perSecond: result.count / result.seconds, p50Ms: result.p50Ms, p99Ms: result.p99Ms, cpuUs };
    }
  }
  throw new Error(`the leader of ${system.name} changed in each block of ${workload.name}`);
}

/** Runs each subject once per round, A B and then B A, so that changes of the machine affect all alike. @returns Medians. */
export async function inTurns<const Subjects extends readonly unknown[], Figure extends string>(
  subjects: Subjects,
  rounds: number,
  run: (subject: Subjects[number]) => Promise<Readonly<Record<Figure, number>>>,
): Promise<{ [Place in keyof Subjects]: Record<Figure, number> }> {
  const runs = await roundsInTurns(subjects, rounds, run);
  return runs.map(medians) as { [Place in keyof Subjects]: Record<Figure, number> };
}

/** As {@link inTurns}. @returns For each subject the result of each round. */
export async function roundsInTurns<Subject, Result>(
  subjects: readonly Subject[],
  rounds: number,
  run: (subject: Subject) => Promise<Result>,
): Promise<Result[][]> {
  const runs = subjects.map((): Result[] => []);
  for (let round = 0; round < rounds; round += 1) {
    // The subject at an end runs twice in a row and then rests longest, which costs up to 10 %. So the ends rotate.
    const order = [...subjects.entries()];
    order.push(...order.splice(0, Math.floor(round / 2) % order.length));
    for (const [place, subject] of round % 2 === 0 ? order : order.reverse()) {
      runs[place]?.push(await run(subject));
    }
  }
  return runs;
}

/** Sends requests until the rate no longer grows: code is compiled while it runs, and caches fill. @returns The rates. */
export async function warmUp(system: System, workload: Workload): Promise<number[]> {
  return askUntilSteady(async () => (await runBlock(system, workload, WARM_UP_SECONDS)).perSecond);
}

/** @param rateOf - Measures the rate once more. @returns All rates. */
export async function askUntilSteady(rateOf: () => Promise<number>): Promise<number[]> {
  const rates: number[] = [];
  let reached = 0;
  for (let since = 0; since < STEADY_BLOCKS && rates.length < WARM_UP_BLOCKS_MAX;) {
    const rate = await rateOf();
    rates.push(rate);
    const hasGained = rate > reached * (1 + GAIN_MIN);
    reached = hasGained ? rate : reached;
    since = hasGained ? 0 : since + 1;
  }
  return rates;
}

/** Stores keys, with several in each request where the system can do that. @throws Error when a request fails. */
export async function fill(system: System, keys: number): Promise<void> {
  const [url = ''] = await system.urls();
  let next = 0;
  const filler = async (): Promise<void> => {
    while (next < keys) {
      const first = next;
      next = Math.min(keys, first + KEYS_PER_FILL);
      const pairs = Array.from({ length: next - first }, (_, index) => entryOf(first + index));
      const together = system.dialect.putMany(pairs);
      for (const request of together === null ? pairs.map((pair) => system.dialect.put(...pair)) : [together]) {
        await sendUntilTaken(url, request);
      }
    }
  };
  await Promise.all(Array.from({ length: FILLS_AT_ONCE }, filler));
}
