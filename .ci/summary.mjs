/**
 * Prints the skipped tests, the slowest spec files, the failures and the totals of .ci/run. Exits with 1 after any failure.
 *
 *   node .ci/summary.mjs FOLDER
 *
 * FOLDER holds Jest's report of each tier that ran, as TIER.json, and the file `failed` with the names of the failed steps.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** @typedef {import('@jest/test-result').FormattedTestResults['testResults'][number] & { tier: string }} SpecFile */

const slowestShown = 10;

const [, , folder] = process.argv;
const failedSteps = readFileSync(join(folder, 'failed'), 'utf8').split('\n').filter(Boolean);
const files = readdirSync(folder)
  .filter((name) => name.endsWith('.json'))
  .flatMap(readReport);
const failedFiles = files.filter(({ status }) => status === 'failed');
const slowest = files.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, slowestShown);

printList(
  'Skipped tests',
  files.flatMap((file) => testsOf(file, 'pending').map(({ fullName }) => `${file.name}: ${fullName}`)),
);
printList(
  'Slowest files',
  slowest.map((file) => `${secondsOf(file).toFixed(1).padStart(6)} s  ${file.name} (${file.tier})`),
);
printList(
  'Failed tests',
  failedFiles.flatMap((file) => [`npm run test:only -- ${file.name}`, ...failuresOf(file).map((line) => `  ${line}`)]),
);
printList('Failed steps', failedSteps);

// A step counts only if no test explains its failure.
const unexplained = failedSteps.filter((step) => !failedFiles.some(({ tier }) => tier === step));
const failed = failedFiles.flatMap(failuresOf).length + unexplained.length;
console.log(`${files.flatMap((file) => testsOf(file, 'passed')).length} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;

/**
 * @param {string} report
 * @returns {SpecFile[]}
 */
function readReport(report) {
  const { testResults } = JSON.parse(readFileSync(join(folder, report), 'utf8'));
  return testResults.map((file) => ({ ...file, name: relative('.', file.name), tier: basename(report, '.json') }));
}

/** @param {SpecFile} file */
function secondsOf({ startTime, endTime }) {
  return (endTime - startTime) / 1000;
}

/**
 * @param {SpecFile} file
 * @param {'passed' | 'failed' | 'pending'} status
 */
function testsOf(file, status) {
  return file.assertionResults.filter((test) => test.status === status);
}

/**
 * One line for each failure of a failed file.
 *
 * @param {SpecFile} file
 */
function failuresOf(file) {
  const lines = testsOf(file, 'failed').map(
    ({ fullName, failureMessages: [message = ''] }) =>
      `${fullName}: ${stripVTControlCharacters(message).split('\n', 1)[0]}`,
  );
  return lines.length > 0 ? lines : ['The file failed outside its tests.'];
}

/**
 * @param {string} title
 * @param {readonly string[]} lines
 */
function printList(title, lines) {
  if (lines.length > 0) {
    console.log([`${title}:`, ...lines].join('\n  '));
  }
}
