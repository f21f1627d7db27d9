import type { TrafficReport } from '../../../test/support/failover/traffic.js';

export const setupNames = ['endpoints', 'balanced', 'etcd'] as const;

/** One run: a new cluster, and one fault. */
export interface Plan {
  readonly setup: (typeof setupNames)[number];
  readonly fault: Fault;
  /** The checkout whose server and client are measured. */
  readonly build: string;
  /** How long the clients write after the fault has begun. */
  readonly faultMs: number;
  readonly eventWaitMs: number;
  readonly etcdAttemptMs: number;
}

export interface Outcome extends TrafficReport {
  /** From the fault until a healthy node acknowledged a new write, which no client library sent. */
  readonly writableAfterMs: number;
}

export interface Fault {
  readonly role: 'leader' | 'follower';
  /** A signal, or the silent loss of all packets between the node and its peers. */
  readonly action: 'SIGKILL' | 'SIGSTOP' | 'isolate';
  /** Limits for the medians of the runs. */
  readonly writeMsMax: number;
  readonly eventMsMax: number;
}

export const faults = {
  'leader-killed': { role: 'leader', action: 'SIGKILL', writeMsMax: 500, eventMsMax: 500 },
  'follower-frozen': { role: 'follower', action: 'SIGSTOP', writeMsMax: 1500, eventMsMax: 7000 },
  'follower-isolated': { role: 'follower', action: 'isolate', writeMsMax: 1500, eventMsMax: 7000 },
  'leader-frozen': { role: 'leader', action: 'SIGSTOP', writeMsMax: 3000, eventMsMax: 7000 },
  'leader-isolated': { role: 'leader', action: 'isolate', writeMsMax: 3000, eventMsMax: 7000 },
} as const satisfies Record<string, Fault>;

export const faultNames = Object.keys(faults) as (keyof typeof faults)[];
