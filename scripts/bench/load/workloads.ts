import { Random } from '../../../src/lib/random.js';
import type { BenchRequest, Dialect, ReadLevel } from './requests.js';

/** Limits of the requests that are made before a block. */
const REQUESTS_MAX = 32_768;
const BYTES_MAX = 32 * 1024 * 1024;
export const KEYS = 10_000;
const ZIPF_KEYS = 100_000;
export const KEYS_PER_POST = 100;

export interface Workload {
  readonly name: string;
  /** The name for `--only`. */
  readonly group: 'put' | 'get' | 'values' | 'many' | 'txn' | 'mixed';
  readonly clients: number;
  /** The nodes that get the requests. */
  readonly aim: 'leader' | 'follower' | 'all';
  /** Keys with values of 256 bytes that must be stored before. */
  readonly filledKeys: number;
  /** Makes a random request; null where the store has no such request. */
  readonly draw: (dialect: Dialect, random: Random) => BenchRequest | null;
  /** How many requests are made before a block. */
  readonly requests: number;
  readonly hasIdempotencyKeys?: boolean;
}

export const workloads: readonly Workload[] = [
  ...[1, 16, 64, 256].map((clients) => put({ clients })),
  put({ clients: 64, aim: 'all' }),
  ...[1, 16, 64, 256].map((clients) => get({ clients })),
  get({ clients: 64, aim: 'follower' }),
  get({ clients: 64, aim: 'all' }),
  get({ clients: 64, level: 'default' }),
  get({ clients: 64, level: 'stale' }),
  put({ clients: 64, valueBytes: 16 }),
  put({ clients: 64, valueBytes: 16 * 1024 }),
  put({ clients: 16, valueBytes: 128 * 1024 }),
  postOfMany(),
  compareAndSet(),
  mixed('half PUT, half GET, Zipf, 64 clients', 0.5),
  mixed('5 % PUT, 95 % GET, Zipf, 64 clients', 0.05),
];

/** @throws Error when no workload has this name. */
export function workloadNamed(name: string): Workload {
  const found = workloads.find((workload) => workload.name === name);
  if (found === undefined) {
    throw new Error(`there is no workload "${name}"`);
  }
  return found;
}

/** The same requests in every run; none where the store has no such request. */
export function requestsOf({ draw, requests }: Workload, dialect: Dialect): BenchRequest[] {
  const random = new Random(1);
  return Array.from({ length: requests }, () => draw(dialect, random)).filter((request) => request !== null);
}

interface Shape {
  readonly clients: number;
  readonly aim?: Workload['aim'];
  readonly valueBytes?: number;
  /** The number of different keys. */
  readonly keys?: number;
  readonly level?: ReadLevel;
}

export function put({ clients, aim = 'leader', valueBytes = 256, keys = KEYS }: Shape): Workload {
  const requests = Math.min(REQUESTS_MAX, keys, Math.floor(BYTES_MAX / valueBytes));
  return {
    name: `PUT${valueBytes === 256 ? '' : ` of ${sizeOf(valueBytes)}`}, ${aimed(clients, aim)}`,
    group: valueBytes === 256 ? 'put' : 'values',
    clients,
    aim,
    filledKeys: 0,
    draw: (dialect, random) => {
      const key = random.between({ from: 0, until: keys });
      return dialect.put(keyOf(key), valueOf(key, valueBytes));
    },
    requests,
  };
}

export function get({ clients, aim = 'leader', keys = KEYS, level = 'consistent' }: Shape): Workload {
  return {
    name: `GET ${level}, ${aimed(clients, aim)}`,
    group: 'get',
    clients,
    aim,
    filledKeys: keys,
    draw: (dialect, random) => dialect.get(keyOf(random.between({ from: 0, until: keys })), level),
    requests: Math.min(REQUESTS_MAX, keys),
  };
}

function postOfMany(): Workload {
  return {
    ...put({ clients: 64 }),
    name: `POST of ${KEYS_PER_POST} keys, 64 clients`,
    group: 'many',
    draw: (dialect, random) => {
      const first = random.between({ from: 0, until: KEYS - KEYS_PER_POST });
      return dialect.putMany(entries({ from: first, until: first + KEYS_PER_POST, valueBytes: 256 }));
    },
    requests: KEYS / KEYS_PER_POST,
  };
}

function compareAndSet(): Workload {
  return {
    ...put({ clients: 64 }),
    name: 'Compare and set, 64 clients',
    group: 'txn',
    filledKeys: KEYS,
    draw: (dialect, random) => {
      const key = random.between({ from: 0, until: KEYS });
      return dialect.compareAndSet(keyOf(key), valueOf(key, 256));
    },
  };
}

/** Writes and consistent reads. The frequency of key n is about proportional to 1 / n. */
function mixed(name: string, putPart: number): Workload {
  return {
    ...put({ clients: 64 }),
    name,
    group: 'mixed',
    filledKeys: ZIPF_KEYS,
    requests: REQUESTS_MAX,
    draw: (dialect, random) => {
      const key = Math.floor(ZIPF_KEYS ** random.fraction()) - 1;
      return random.chance(putPart)
        ? dialect.put(keyOf(key), valueOf(key, 256))
        : dialect.get(keyOf(key), 'consistent');
    },
  };
}

/** The keys of a range with their values. */
export function entries({ from, until, valueBytes }: Range): (readonly [key: string, value: string])[] {
  return Array.from({ length: until - from }, (_, place) => [keyOf(from + place), valueOf(from + place, valueBytes)]);
}

export interface Range {
  readonly from: number;
  readonly until: number;
  readonly valueBytes: number;
}

export function keyOf(number: number): string {
  return `bench-${String(number).padStart(8, '0')}`;
}

/** Text whose JSON form has `bytes` bytes, different for each key. */
function valueOf(number: number, bytes: number): string {
  return String(number)
    .padEnd(bytes - 2, '.')
    .slice(0, bytes - 2);
}

export function sizeOf(bytes: number): string {
  return bytes < 1024 ? `${bytes} B` : `${bytes / 1024} KB`;
}

function aimed(clients: number, aim: Workload['aim']): string {
  const where = { leader: '', follower: ', a follower', all: ', all nodes' };
  return `${clients === 1 ? '1 client' : `${clients} clients`}${where[aim]}`;
}
