import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { problemStatuses } from '../../../src/api/problems.js';

it('docs/reference/errors.md lists every error code with its status, and no other', () => {
  const groups = readFileSync('docs/reference/errors.md', 'utf8').matchAll(/(\d{3}) ((?:`[A-Z_]+`(?:, )?)+)/g);
  const listed = [...groups].flatMap(([, status, codes = '']) =>
    [...codes.matchAll(/[A-Z_]+/g)].map(([code]) => [code, Number(status)]),
  );
  expect(Object.fromEntries(listed)).toEqual(problemStatuses);
});
