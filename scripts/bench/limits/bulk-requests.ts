import type { BenchRequest } from '../load/requests.js';

const MIB = 2 ** 20;

/** Requests that cost the most for their size. None grows the store once `setUp` was written. */
export interface BulkShape {
  readonly setUp: BenchRequest;
  /** Each connection sends one of them again and again. */
  readonly requests: readonly BenchRequest[];
  /** Whether the load lasts until each node has taken some snapshots. */
  readonly fillsLog: boolean;
}

export const bulkShapes = {
  /** 1 MiB in values of 10 KiB. */
  values: () => overwriting(putOf(100, 8, JSON.stringify('v'.repeat(10_238)))),
  /** 1 MiB in 58,000 keys. */
  'small-keys': () => overwriting(putOf(58_000, 13, '1')),
  /** The largest body with the most keys: 232,000. */
  'tiny-keys': () => overwriting(putOf(232_000, 4, '1')),
  /** The same keys in another order than they are stored in, so that each needs a search. */
  'shuffled-keys': (): BulkShape => ({
    ...overwriting(putOf(232_000, 4, '1', 143_387)),
    setUp: putOf(232_000, 4, '1'),
  }),
  transactions: () => overwriting(widestTransaction()),
  listings: (): BulkShape => ({
    setUp: putOf(58_000, 13, '1'),
    requests: [
      { method: 'GET', path: '/key?prefix=0&limit=10000', body: null },
      { method: 'POST', path: '/txn', body: '{"then":[{"op":"list","prefix":"0","limit":8000}]}' },
    ],
    fillsLog: false,
  }),
} satisfies Record<string, () => BulkShape>;

/** These have more than 10,000 keys, beside which no latency is promised. */
export const widestShapeNames: readonly string[] = ['small-keys', 'tiny-keys', 'shuffled-keys'];

export const bulkShapeNames = Object.keys(bulkShapes) as (keyof typeof bulkShapes)[];

function overwriting(request: BenchRequest): BulkShape {
  return { setUp: request, requests: [request], fillsLog: true };
}

/** @param stride - Must have no divisor in common with `count`. */
function putOf(count: number, keyLength: number, value: string, stride = 1): BenchRequest {
  const members = Array.from(
    { length: count },
    (_, place) => `"${((place * stride) % count).toString(36).padStart(keyLength, '0')}":${value}`,
  );
  return { method: 'POST', path: '/key', body: `{${members.join(',')}}` };
}

/** As many conditions and operations as a transaction may have, with values that consist of the shortest JSON elements. */
function widestTransaction(): BenchRequest {
  const value = Array.from({ length: Math.floor((0.9 * MIB) / 128) }, () => 0);
  const body = {
    if: Array.from({ length: 1024 }, (_, place) => ({ key: `absent/${place}`, exists: false })),
    then: Array.from({ length: 128 }, (_, place) => ({ op: 'put', key: `wide/${place}`, value })),
  };
  return { method: 'POST', path: '/txn', body: JSON.stringify(body) };
}
