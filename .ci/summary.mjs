/**
 * Prints the slowest spec files, the skipped tests and the totals of .ci/run. Exits with 1 after any failure.
 *
 *   node .ci/summary.mjs FOLDER
 *
 * FOLDER holds Jest's report of each tier that ran, and the file `failed` with the names of the failed steps.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const slowestShown = 12;

const [, , folder] = process.argv;
const failedSteps = readFileSync(join(folder, 'failed'), 'utf8').split('\n').filter(Boolean);
let passed = 0;
let failed = failedSteps.length;
for (const tier of ['fast', 'e2e']) {
  const file = join(folder, `${tier}.json`);
  if (existsSync(file)) {
    const report = JSON.parse(readFileSync(file, 'utf8'));
    printFiles(tier, report.testResults);
    passed += report.numPassedTests;
    const failures = report.numFailedTests + report.numRuntimeErrorTestSuites;
    // The step itself counts only if no test explains its failure.
    failed += failures > 0 && failedSteps.includes(tier) ? failures - 1 : failures;
  }
}
if (failedSteps.length > 0) {
  console.log(`Failed steps: ${failedSteps.join(', ')}`);
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;

/**
 * @param {string} tier
 * @param {import('@jest/test-result').FormattedTestResults['testResults']} files
 */
function printFiles(tier, files) {
  const seconds = ({ startTime, endTime }) => (endTime - startTime) / 1000;
  console.log(`Slowest files of the ${tier} tier:`);
  for (const file of files.toSorted((a, b) => seconds(b) - seconds(a)).slice(0, slowestShown)) {
    console.log(`${seconds(file).toFixed(1).padStart(8)} s  ${relative('.', file.name)}`);
  }
  for (const { name, assertionResults } of files) {
    for (const { fullName } of assertionResults.filter(({ status }) => status === 'pending')) {
      console.log(`Skipped in ${relative('.', name)}: ${fullName}`);
    }
  }
}
