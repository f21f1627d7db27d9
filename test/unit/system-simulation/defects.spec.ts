import { expect, test } from '@jest/globals';
import { applyEdits } from '../../tools/mutants/apply-edits.js';
import { readSource } from '../../tools/mutants/sources.js';
import { defects } from '../../tools/system-simulation/defects/defects.js';

test.each(defects)('the edits of $name fit the sources', (defect) => {
  expect(applyEdits({ ...defect, id: defect.name, killers: [] }, readSource).size).toBeGreaterThan(0);
});
