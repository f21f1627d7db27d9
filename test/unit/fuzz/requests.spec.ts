import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { generatedOperations } from '../../tools/fuzz/requests.js';

test('the generator has every operation of the OpenAPI document', () => {
  const text = readFileSync(new URL('../../support/http/openapi.json', import.meta.url), 'utf8');
  const documented = Object.entries((JSON.parse(text) as { paths: Record<string, object> }).paths).flatMap(
    ([path, methods]) => Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  expect(generatedOperations.toSorted()).toEqual(documented.toSorted());
});
