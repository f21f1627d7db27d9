import { Random } from '../../../src/shared/lib/random.js';
import type { BenchRequest, Dialect } from './requests.js';

/** Of the requests that are made before a block. */
const REQUESTS_MAX = 32_768;
const VALUE_BYTES = 256;
export const KEYS = 10_000;

/** Requests of one kind to the leader. */
export interface Workload {
  readonly name: string;
  readonly group: 'put' | 'get';
  readonly clients: number;
  /** Makes a random request. */
  readonly draw: (dialect: Dialect, random: Random) => BenchRequest;
  /** How many requests are made before a block. */
  readonly requests: number;
}

/** The same requests in every run. */
export function requestsOf({ draw, requests }: Workload, dialect: Dialect): BenchRequest[] {
  const random = new Random(1);
  return Array.from({ length: requests }, () => draw(dialect, random));
}

interface Shape {
  readonly clients: number;
  /** The number of different keys. */
  readonly keys?: number;
}

export function put({ clients, keys = KEYS }: Shape): Workload {
  return {
    name: `PUT, ${clients} clients`,
    group: 'put',
    clients,
    draw: (dialect, random) => dialect.put(...entryOf(random.between({ from: 0, until: keys }))),
    requests: Math.min(REQUESTS_MAX, keys),
  };
}

/** The keys must be stored before. */
export function get({ clients, keys = KEYS }: Shape): Workload {
  return {
    name: `GET consistent, ${clients} clients`,
    group: 'get',
    clients,
    draw: (dialect, random) => dialect.get(keyOf(random.between({ from: 0, until: keys }))),
    requests: Math.min(REQUESTS_MAX, keys),
  };
}

/** The value differs for each key, and its JSON form has {@link VALUE_BYTES}. */
export function entryOf(number: number): [key: string, value: string] {
  return [keyOf(number), String(number).padEnd(VALUE_BYTES - 2, '.')];
}

export function keyOf(number: number): string {
  return `bench-${String(number).padStart(8, '0')}`;
}
