import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';

const script = fileURLToPath(new URL('../../../.ci/summary.mjs', import.meta.url));
const passed = { status: 'passed', fullName: 'reads' };
const failed = { status: 'failed', fullName: 'writes', failureMessages: ['\u001b[31mError: lost\u001b[39m\n  at put'] };

function spec(name: string, status: string, assertionResults: readonly object[], seconds = 1) {
  return { name: resolve(name), status, assertionResults, startTime: 0, endTime: seconds * 1000 };
}

function summarize(failedSteps: readonly string[], tiers: Record<string, readonly object[]>) {
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-summary-'));
  writeFileSync(join(folder, 'failed'), failedSteps.join('\n'));
  for (const [tier, testResults] of Object.entries(tiers)) {
    writeFileSync(join(folder, `${tier}.json`), JSON.stringify({ testResults }));
  }
  const { status, stdout } = spawnSync(process.execPath, [script, folder], { encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  return { status, lines: stdout.trim().split(/\n */) };
}

it('the summary names the ten slowest files of all tiers', () => {
  const files = Array.from({ length: 12 }, (_, seconds) => spec(`${seconds}.spec.ts`, 'passed', [passed], seconds));
  const { status, lines } = summarize([], { unit: files.slice(0, 6), e2e: files.slice(6) });
  expect(lines.slice(0, 2)).toEqual(['Slowest files:', '11.0 s  11.spec.ts (e2e)']);
  expect(lines.slice(10)).toEqual(['2.0 s  2.spec.ts (unit)', '12 passed, 0 failed']);
  expect(status).toBe(0);
});

it('the summary ends with each failure and the command that runs it', () => {
  const e2e = [spec('a.spec.ts', 'failed', [passed, failed]), spec('b.spec.ts', 'failed', [])];
  const { status, lines } = summarize(['e2e'], { e2e });
  expect(lines.slice(3)).toEqual([
    'Failed tests:',
    'npm run test:only -- a.spec.ts',
    'writes: Error: lost',
    'npm run test:only -- b.spec.ts',
    'The file failed outside its tests.',
    'Failed steps:',
    'e2e',
    '1 passed, 2 failed',
  ]);
  expect(status).toBe(1);
});

it.each(['lint', 'unit', 'e2e'])('the summary counts the failed step %s, which no test explains', (step) => {
  const { status, lines } = summarize([step], { unit: [spec('a.spec.ts', 'passed', [passed])] });
  expect([status, lines.at(-1)]).toEqual([1, '1 passed, 1 failed']);
});
