import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { goldenData } from '../../support/golden/golden-files.js';
import { publicNames } from '../../support/released/names.js';
import { recordResponses } from '../../support/released/responses.js';
import type { Recording } from '../../support/released/responses.js';
import { incompatibilities } from '../../support/released/shapes.js';

const folder = fileURLToPath(new URL('.', import.meta.url));
const versions = readdirSync(folder)
  .filter((name) => /^\d/.test(name))
  .sort();

it('the newest release with golden data has a recording', () => {
  expect(versions).toContain(goldenData().at(-1)?.expected.version);
});

describe('a node that starts with the flags and variables of the first release', () => {
  let current: Recording;

  beforeAll(async () => {
    current = await recordResponses();
  });

  it.each(versions)('keeps the responses, metrics, operations and exit code of %s', (version) => {
    const recorded: unknown = JSON.parse(readFileSync(`${folder}${version}/responses.json`, 'utf8'));
    expect(incompatibilities(recorded, current, 'responses')).toEqual([]);
  });
});

describe('this build', () => {
  let current: string[];

  beforeAll(async () => {
    current = await publicNames();
  });

  it.each(versions)('keeps the flags, variables, exports and chart values of %s', (version) => {
    const recorded = readFileSync(`${folder}${version}/names.txt`, 'utf8').trimEnd().split('\n');
    expect(incompatibilities(recorded, current, 'names')).toEqual([]);
  });
});
