import type { RaftdbClient } from '../../../packages/client/src/index.js';

const KEYS_PER_WRITE = 500;

/** The call that each client repeats, one at a time. `key` is the one that the client watches. */
export const workloads = {
  // Small writes cannot make responses slow, because a node refuses them once a few hundred are pending.
  overload: (client: RaftdbClient, key: string): Promise<unknown> => client.putMany({ ...manyValues, [key]: 1 }),
  crowd: (client: RaftdbClient, key: string): Promise<unknown> => client.put(key, 1),
};

const manyValues = Object.fromEntries(Array.from({ length: KEYS_PER_WRITE - 1 }, (_, place) => [`many/${place}`, 1]));

/** One block of load. */
export interface Order {
  readonly workload: keyof typeof workloads;
  readonly endpoints: readonly string[];
  readonly clients: number;
  readonly seconds: number;
  /** The mean pause before each call. */
  readonly pauseMs: number;
}

/** Counts begin once every client has its watch and its lease, and end with the last call. */
export interface Counted {
  /** Completed calls. */
  readonly perSecond: number;
  /** Response times of the successful attempts of those calls. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The longest delay of the clients' event loop. If it is near the response times, the clients are slow and not the cluster. */
  readonly clientLagMs: number;
  readonly failedCalls: number;
  readonly lostLeases: number;
  readonly connections: number;
  readonly watchErrors: number;
  readonly probes: number;
}
