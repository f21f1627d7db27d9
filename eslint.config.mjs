// @ts-check
import eslint from '@eslint/js';
import { defineConfig } from 'eslint/config';
import jest from 'eslint-plugin-jest';
import tsdoc from 'eslint-plugin-tsdoc';
import globals from 'globals';
import tseslint from 'typescript-eslint';

/** Names that would let time, randomness or I/O into the deterministic folders. */
const impureGlobals = [
  'Date',
  'performance',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'process',
  'console',
  'fetch',
  'crypto',
  'Buffer',
];

const urlCanParse = { object: 'URL', property: 'canParse', message: 'Unreliable on Node.js 20: use parseUrl.' };

export default defineConfig(
  { ignores: ['build', '**/dist', 'coverage'] },
  eslint.configs.recommended,
  tseslint.configs.strictTypeChecked,
  tseslint.configs.stylisticTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    plugins: { tsdoc },
    rules: {
      'tsdoc/syntax': 'error',
      eqeqeq: 'error',
      curly: 'error',
      'no-restricted-properties': ['error', urlCanParse],
      'max-lines': ['error', { max: 400, skipBlankLines: true, skipComments: true }],
      'max-lines-per-function': ['error', { max: 70, skipBlankLines: true, skipComments: true }],
      complexity: ['error', 12],
      // A decorator of a parameter does its work whether the parameter is read or not.
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', ignoreRestSiblings: true }],
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'separate-type-imports' }],
      '@typescript-eslint/explicit-module-boundary-types': 'error',
      '@typescript-eslint/no-extraneous-class': ['error', { allowWithDecorator: true }],
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
    },
  },
  {
    // Node runs these as they are: their types are in JSDoc comments, which the compiler does not check.
    files: ['**/*.{js,mjs,cjs}'],
    extends: [tseslint.configs.disableTypeChecked],
    languageOptions: { globals: globals.nodeBuiltin },
    rules: { 'tsdoc/syntax': 'off', '@typescript-eslint/explicit-module-boundary-types': 'off' },
  },
  {
    // These switch over every kind of command, which the compiler checks. Such a switch counts as one branch.
    files: [
      'src/state-machine/commands/{command-codec,command-priority,required-permissions}.ts',
      'src/state-machine/apply/pipeline.ts',
      'src/services/auth/audit-entry.ts',
      'test/tools/simulation/checkers/reference-state.ts',
    ],
    rules: { complexity: ['error', { max: 12, variant: 'modified' }] },
  },
  {
    files: ['src/**/*.ts'],
    ignores: ['src/services/gateway/{gateway,expiries}.ts'],
    rules: {
      'no-restricted-syntax': [
        'error',
        {
          selector:
            "MemberExpression[property.name=/^propose(Own)?$/]:matches([object.name='raft'], [object.property.name='raft'])",
          message: 'Use the Gateway: it checks the feature level and requires a handler for every result.',
        },
      ],
    },
  },
  {
    files: ['src/http/routes/**/*.ts', 'src/http/openapi/*.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        { name: '@nestjs/swagger', importNames: ['ApiQuery'], message: 'Use QueryParameter, or the route rejects it.' },
      ],
    },
  },
  {
    files: ['src/lib/**/*.ts', 'src/raft/**/*.ts', 'src/state-machine/**/*.ts'],
    rules: {
      'max-params': ['error', 3],
      'no-restricted-globals': [
        'error',
        ...impureGlobals.map((name) => ({
          name,
          message: 'The core is deterministic: time, randomness and I/O arrive as inputs.',
        })),
      ],
      'no-restricted-imports': [
        'error',
        { name: 'node:buffer', allowImportNames: ['isUtf8'], message: 'Only what is a function of its bytes.' },
      ],
      'no-restricted-properties': [
        'error',
        urlCanParse,
        { object: 'Math', property: 'random', message: 'Draw from the Random that the caller passes in.' },
      ],
      'no-restricted-syntax': [
        'error',
        { selector: ':function[async=true]', message: 'The core is synchronous.' },
        { selector: 'AwaitExpression', message: 'The core is synchronous.' },
      ],
    },
  },
  {
    files: ['**/*.spec.ts', 'test/**/*.ts', 'packages/*/test/**/*.ts', 'examples/*/test/**/*.ts'],
    ...jest.configs['flat/recommended'],
    rules: {
      ...jest.configs['flat/recommended'].rules,
      'jest/expect-expect': 'off',
      'jest/no-standalone-expect': 'off',
      'max-lines-per-function': 'off',
      'max-lines': 'off',
    },
  },
);
