import { expect, it } from '@jest/globals';
import { nextExpiries } from './token-metrics.js';

it('reports the next expiry of a name, and a past one only without a successor', () => {
  const ends = { root: [null], rotating: [900, 200, null], rotated: [50, 800], replaced: [50, null], lapsed: [60, 40] };
  const tokens = Object.entries(ends).flatMap(([name, all]) => all.map((endsMs) => ({ name, endsMs })));
  expect(Object.fromEntries(nextExpiries(tokens, 100))).toEqual({ rotating: 200, rotated: 800, lapsed: 60 });
});

it('keeps the 100 names that expire next, however many have expired', () => {
  const tokens = Array.from({ length: 10_000 }, (_, n) => ({ name: `job-${n}`, endsMs: 10_000 - n }));
  expect(nextExpiries(tokens, 5000).map(([, endsMs]) => endsMs)).toEqual(
    Array.from({ length: 100 }, (_, n) => 5001 + n),
  );
});
