import { describe, expect, test } from '@jest/globals';
import { applyEdits } from '../../tools/mutants/apply-edits.js';
import { readKillingSeeds } from '../../tools/mutants/killing-seeds.js';
import { isForSimulator, mutants } from '../../tools/mutants/mutants.js';
import { readSource } from '../../tools/mutants/sources.js';

const kept = readKillingSeeds();

describe('the mutants', () => {
  test('are 85, each with a number and a sentence of its own', () => {
    const ids = Array.from({ length: 85 }, (_, position) => `M${String(position + 1).padStart(2, '0')}`);
    expect(mutants.map((mutant) => mutant.id)).toEqual(ids);
    expect(new Set(mutants.map((mutant) => mutant.bug)).size).toBe(ids.length);
  });

  test.each(mutants.map((mutant) => [mutant.id, mutant] as const))('%s fits the code', (_id, mutant) => {
    expect([...applyEdits(mutant, readSource).values()].join('')).toContain(mutant.edits[0]?.after);
  });

  test('that the simulator must find have a seed that shows them', () => {
    expect(kept.map((each) => each.mutantId)).toEqual(mutants.filter(isForSimulator).map((mutant) => mutant.id));
  });
});
