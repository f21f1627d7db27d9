import { readFileSync } from 'node:fs';
import { bundledNest } from './test/support/jest/bundle-nest.mjs';

const { $schema: _schema, ...swc } = JSON.parse(readFileSync(new URL('./.swcrc', import.meta.url), 'utf8'));

const common = {
  testEnvironment: '<rootDir>/test/support/jest/environment.mjs',
  roots: ['<rootDir>/src', '<rootDir>/test', '<rootDir>/packages', '<rootDir>/examples'],
  extensionsToTreatAsEsm: ['.ts'],
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1' },
  transform: { '^.+\\.ts$': ['@swc/jest', { ...swc, swcrc: false }] },
};

const withBundledNest = {
  globalSetup: '<rootDir>/test/support/jest/bundle-nest.mjs',
  moduleNameMapper: { ...common.moduleNameMapper, ...bundledNest },
};

/** The folder of a spec is its tier. docs/internals/testing.md says when each tier runs. */
function tier(name, otherFolders = []) {
  // Jest does not escape <rootDir> correctly, so a bracket in the path would hide every spec.
  const root = import.meta.dirname.replace(/\W/g, '.');
  const folders = [`test/${name}`, `(packages|examples)/[a-z-]+/test/${name}`, ...otherFolders];
  return { ...common, displayName: name, testRegex: folders.map((folder) => `^${root}/${folder}/.*[.]spec[.]ts$`) };
}

/** @type {import('jest').Config} */
export default {
  projects: [
    {
      ...tier('unit', ['src', '(packages|examples)/[a-z-]+/src']),
      ...withBundledNest,
      // This tier needs no build.
      moduleNameMapper: {
        ...withBundledNest.moduleNameMapper,
        '^raftdb-client$': '<rootDir>/packages/client/src/index.ts',
      },
    },
    { ...tier('integration'), ...withBundledNest },
    tier('e2e'),
    tier('system'),
    tier('soak'),
    tier('audit'),
  ],
  coverageProvider: 'v8',
  collectCoverageFrom: ['src/**/*.ts'],
  coverageReporters: ['text-summary', 'lcov'],
  // Ends what hangs. A busy machine takes ten times as long as an idle one, so that no limit of a test says more.
  testTimeout: 300_000,
  testSequencer: '<rootDir>/test/support/jest/slowest-first.mjs',
  // More workers than cores would starve the nodes that tests start, whose leases and elections run on real time.
  // The npm scripts repeat this option to end the list of `--selectProjects`, which would otherwise take a file name too.
  maxWorkers: '100%',
  // Tests run in child processes, also where there is only one: Node can deadlock when a process that has compiled and
  // collected much ends by itself (nodejs/node#54918). Jest ends its children, and waits for none of them.
  // A worker's heap grows with each file. With 1.5 GB, collecting it takes seconds, which tests on real time cannot spare.
  workerIdleMemoryLimit: '512MB',
  // A worker that has run a hundred files takes longer to end than the half second that Jest gives it by default.
  workerGracefulExitTimeout: 30_000,
};
