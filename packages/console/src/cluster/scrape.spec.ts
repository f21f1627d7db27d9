import { expect, it } from '@jest/globals';
import { parseScrape } from './scrape.js';

it.each([
  ['/key/*', 3],
  ['/batch', 3],
  ['/increment/*', 3],
  ['/probe', 0],
  ['/cluster', 0],
])('counts three requests to %s as %i', (route, requests) => {
  const text = `raftdb_http_request_duration_seconds_count{route="${route}",status="200"} 3`;
  expect(parseScrape(text).requests).toBe(requests);
});
