import { expect, test } from '@jest/globals';
import { chartOf } from '../../../scripts/bench/compare/chart.js';
import { grpcMessage } from '../../../scripts/bench/compare/etcd-grpc.js';
import { comparisonTables } from '../../../scripts/bench/compare/ratios.js';
import type { Block } from '../../../scripts/bench/load/block.js';

function blocks(...rates: number[]): Block[] {
  return rates.map((perSecond) => ({ perSecond, p50Ms: 1, p99Ms: 2, cpuUs: 1000 / perSecond }));
}

test('rates are means, and ranges are taken within each round', () => {
  const tables = comparisonTables({ put: { ours: blocks(100, 400, 1000), theirs: blocks(50, 100, 1000) } });
  expect(tables).toMatchObject({
    put: {
      theirs: { perSecond: 1150 / 3, 'our rate (range)': '1.30x (1.00-4.00)', 'our CPU (range)': '0.44x (0.25-1.00)' },
    },
  });
});

test('bars are proportional to the rates, and names stay text', () => {
  const chart = chartOf({ put: { ours: blocks(2000), '<old>': blocks(1000) } }, 'caption');
  expect(chart.match(/\d+(?=" height="14")/g)).toEqual(['470', '235']);
  expect(chart).toContain('&#60;old&#62;');
});

test('a gRPC message has the lengths of its frame and of each field', () => {
  expect(grpcMessage(['k', 'v'.repeat(300)]).toString('hex', 0, 12)).toBe('00000001320a016b12ac0276');
});
