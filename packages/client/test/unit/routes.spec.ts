import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { findRoute, needsIdempotencyKey, routes } from '../../src/requests/routes.js';

interface Document {
  readonly paths: Record<string, Record<string, { readonly parameters?: readonly { readonly name: string }[] }>>;
}

const { paths } = JSON.parse(readFileSync('test/support/http/openapi.json', 'utf8')) as Document;

const operations = Object.entries(paths).flatMap(([path, methods]) =>
  Object.entries(methods)
    .filter(([method]) => method !== 'head')
    .map(([method, { parameters = [] }]) => ({
      name: `${method.toUpperCase()} ${path}`,
      route: findRoute(method.toUpperCase(), `${path.replace('{path}', 'a/b').replace('{id}', '1')}?a=/`),
      takesKey: parameters.some(({ name }) => name === 'Idempotency-Key'),
    })),
);

it('has exactly the operations of the OpenAPI document, and finds each by its request', () => {
  expect(Object.fromEntries(operations.map(({ name, route }) => [name, route]))).toStrictEqual(routes);
});

it('lets request() add an idempotency key exactly where the API takes one, unless the caller must choose it', () => {
  const others = operations.filter(({ route, takesKey }) => route && needsIdempotencyKey(route.kind) !== takesKey);
  expect(others.map(({ name }) => name).sort()).toEqual(['POST /batch', 'POST /restore', 'POST /token']);
});

it('lets the proxy add an idempotency key exactly where the API takes one', () => {
  const others = operations.filter(
    ({ route, takesKey }) => route?.proxyKind && needsIdempotencyKey(route.proxyKind) !== takesKey,
  );
  expect(others).toEqual([]);
});

it.each([
  ['GET', '/keys'],
  ['GET', '//key/a'],
  ['PUT', '/key'],
  ['PUT', '/key?prefix=a/b'],
  ['DELETE', '/lease/'],
  ['DELETE', '/lease/1/keepalive'],
  ['POST', '/lease/1?/keepalive'],
])('has no route for %s %s', (method, target) => {
  expect(findRoute(method, target)).toBeUndefined();
});
