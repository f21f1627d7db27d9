import { afterAll, expect, it } from '@jest/globals';
import { runChaos } from '../chaos-run.js';
import { drawnSeed } from '../options.js';
import { summaryOf } from '../summary.js';

const afterTest = new AbortController();

afterAll(() => {
  afterTest.abort();
});

it('the built packages keep one holder, all candidates and every period through faults and an outage', async () => {
  const lines: string[] = [];
  const cluster = { nodeCount: 3, storage: 'sqlite', faults: null, flags: [] } as const;
  const result = await runChaos({
    options: { ...cluster, workload: 'holders', clientCount: 6, seconds: 12, seed: drawnSeed() },
    patches: [],
    print: (line) => lines.push(line),
    signal: afterTest.signal,
  });
  expect(result.findings.length === 0 ? '' : [...lines, ...summaryOf(result)].join('\n')).toBe('');
  expect(result.notes.get('applications')).toBe(3);
}, 900_000);
