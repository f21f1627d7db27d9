import { expect, it } from '@jest/globals';
import { parseScrape } from './scrape.js';
import type { Scrape } from './scrape.js';
import { extend, pointsMax } from './timeline.js';

function scrape(count: number): Scrape {
  return parseScrape(`raftdb_store_revision ${count}
raftdb_http_request_duration_seconds_count{method="PUT",route="/key/*",status="200"} ${count}
raftdb_http_request_duration_seconds_count{method="PUT",route="/key/*",status="507"} ${count / 10}
raftdb_http_request_duration_seconds_count{method="GET",route="/cluster",status="200"} ${count}
raftdb_proposal_duration_seconds_bucket{le="0.001",outcome="ok"} 7
raftdb_proposal_duration_seconds_bucket{le="0.005",outcome="ok"} ${7 + count * 0.8}
raftdb_proposal_duration_seconds_bucket{le="+Inf",outcome="ok"} ${7 + count}`);
}

const first = extend(undefined, scrape(100), 0);

it('measures only what happened between two scrapes', () => {
  expect(extend(first, scrape(300), 2000).points[1]).toMatchObject({
    writes: 100,
    requests: 110,
    failures: 10,
    writeP50: expect.closeTo(3.5),
    writeP99: 5,
    syncP50: null,
  });
});

it('takes no rate over a few milliseconds', () => {
  expect(extend(first, scrape(110), 5)).toBe(first);
});

it('leaves a gap after a restart, a pause or a restore', () => {
  expect(extend(first, scrape(10), 2000).points[1]).toEqual({ timeMs: 2000 });
  expect(extend(first, scrape(300), 60_000).points[1]).toEqual({ timeMs: 60_000 });
  expect(extend(first, scrape(1e9), 2000).points[1]?.writes).toBeNull();
});

it('stays bounded, and keeps its beginning and its peak', () => {
  let timeline = first;
  for (let second = 1; second < 3 * pointsMax; second += 1) {
    timeline = extend(timeline, scrape(second < 50 ? 100 : 900), second * 1000);
  }
  expect(timeline.points.length).toBeLessThanOrEqual(pointsMax);
  expect(timeline.points[0]?.timeMs).toBe(0);
  expect(Math.max(...timeline.points.map(({ writes }) => writes ?? 0))).toBe(800);
});
