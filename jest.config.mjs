import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { bundledNest } from './test/support/bundle-nest.mjs';

const { $schema: _schema, ...swc } = JSON.parse(readFileSync(new URL('./.swcrc', import.meta.url), 'utf8'));

// CommonJS packages require() these ES modules. Node >= 20.19 can do that by itself; under Jest they are compiled.
const requiredByCommonJs = ['content-disposition', 'cookie'].join('|');

/** The fast tier, `npm test`, needs no build and no program but Node. Every other spec belongs to `npm run test:e2e`. */
const fastFolders = [
  'src',
  'packages/console',
  'test/(config|founding|http|raft|services|state-machine|support|tls|transport|watch|workflows)',
];

/** Specs in those folders that belong to the e2e tier. A new one opts out by the name `*.e2e.spec.ts`. */
const optedOut = [
  '.*[.]e2e[.]spec',
  'src/index',
  'test/config/(data-directory|folder-in-log)',
  'test/http/(documented-|in-turn|open-requests)',
  'test/(founding/founding-model|raft/partial-connectivity|state-machine/snapshot[.]|watch/hub[.])',
];

const fastSpec = `(?!${optedOut.join('|')})(${fastFolders.join('|')})/`;
// Jest would insert <rootDir> without escaping it.
const root = import.meta.dirname.replace(/\W/g, '.');

const common = {
  testEnvironment: '<rootDir>/test/support/environment.mjs',
  roots: ['<rootDir>/src', '<rootDir>/test', '<rootDir>/packages', '<rootDir>/examples'],
  extensionsToTreatAsEsm: ['.ts'],
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1' },
  transform: {
    '^.+\\.ts$': ['@swc/jest', { ...swc, swcrc: false }],
    [`/node_modules/(${requiredByCommonJs})/.+\\.js$`]: ['@swc/jest', { swcrc: false, jsc: { target: 'es2022' } }],
  },
  transformIgnorePatterns: [`/node_modules/(?!(${requiredByCommonJs})/)`],
};

/** @type {import('jest').Config} */
export default {
  projects: [
    {
      ...common,
      displayName: 'fast',
      globalSetup: '<rootDir>/test/support/bundle-nest.mjs',
      moduleNameMapper: {
        ...common.moduleNameMapper,
        ...bundledNest,
        '^raftdb-client$': '<rootDir>/packages/client/src/index.ts',
      },
      testRegex: `^${root}/(?=${fastSpec}).*[.]spec[.]ts$`,
    },
    { ...common, displayName: 'e2e', testRegex: `^${root}/(?!${fastSpec}).*[.]spec[.]ts$` },
  ],
  coverageProvider: 'v8',
  collectCoverageFrom: ['src/**/*.ts'],
  coverageReporters: ['text-summary', 'lcov'],
  // Ends what hangs. A busy machine takes ten times as long as an idle one, so that no limit of a test says more.
  testTimeout: 300_000,
  testSequencer: '<rootDir>/test/support/slowest-first.mjs',
  // Most e2e tests wait for processes, disks and clocks. The fast tier computes, so `npm test` asks for one worker per core.
  maxWorkers: 2 * availableParallelism(),
  // Tests run in child processes, also where there is only one: Node can deadlock when a process that has compiled and
  // collected much ends by itself (nodejs/node#54918). Jest ends its children, and waits for none of them.
  workerIdleMemoryLimit: '2GB',
  // A worker that has run a hundred files takes longer to end than the half second that Jest gives it by default.
  workerGracefulExitTimeout: 30_000,
};
