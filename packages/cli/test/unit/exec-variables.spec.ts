import { expect, it } from '@jest/globals';
import { variableChoiceOf, variablesOf } from '../../src/config/exec.js';
import type { ExecFlags } from '../../src/config/exec.js';
import { treeOf } from '../../src/documents/json-tree.js';

function variables(json: string, flags: ExecFlags): Record<string, string> {
  return Object.fromEntries(variablesOf('k', treeOf(json), variableChoiceOf(flags)));
}

it('passes strings unchanged, other values as JSON with all their digits, and null not at all', () => {
  const json = '{"A": "x\\n$(y) ü", "B": 12345678901234567890, "C": {"d": [1.0, true]}, "E": null, "F": "null"}';
  expect(variables(json, { envPrefix: 'APP_' })).toEqual({
    APP_A: 'x\n$(y) ü',
    APP_B: '12345678901234567890',
    APP_C: '{"d":[1.0,true]}',
    APP_F: 'null',
  });
});

it('ends a prefix with an underscore, so that a member cannot complete another name', () => {
  expect(variables('{"ODE_OPTIONS": "x"}', { envPrefix: 'N' })).toEqual({ N_ODE_OPTIONS: 'x' });
});

it('passes only the listed names', () => {
  const json = '{"PORT": 80, "HOST": "a", "NODE_OPTIONS": "x", "a=b": 1}';
  expect(variables(json, { names: ['PORT, HOST,'] })).toEqual({ PORT: '80', HOST: 'a' });
  expect(variables(json, { names: ['PORT'], envPrefix: 'APP' })).toEqual({ APP_PORT: '80' });
});

it.each<[string, ExecFlags, string]>([
  ['{}', {}, 'Pass --env-prefix'],
  ['{}', { envPrefix: '', names: [' , '] }, 'Pass --env-prefix'],
  ['{}', { envPrefix: 'A=' }, 'letters, digits'],
  ['{"PORT": 1}', { names: ['PROT'] }, 'no member "PROT"'],
  ['[1]', { envPrefix: 'A' }, 'is an array'],
  ['{"a=b": 1}', { envPrefix: 'A' }, 'cannot be a variable'],
  ['{"a": "\\u0000"}', { envPrefix: 'A' }, 'cannot be a variable'],
])('refuses %s with %j', (json, flags, message) => {
  expect(() => variables(json, flags)).toThrow(message);
});
