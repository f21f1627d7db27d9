import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { format } from 'prettier';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { kept } from '../../../support/kept.js';

const golden = new URL('../../../support/http/openapi.json', import.meta.url);
const methods = ['get', 'head', 'put', 'post', 'delete', 'patch', 'options'];

interface Schema {
  readonly type?: unknown;
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
}

interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly required?: boolean;
  readonly description?: string;
  readonly schema: object;
}

interface Operation {
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly security?: readonly object[];
  readonly summary?: string;
  readonly parameters: readonly Parameter[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: object }>> };
  readonly responses: Readonly<
    Record<string, { readonly headers?: object; readonly content?: Readonly<Record<string, object>> }>
  >;
}

interface Document {
  readonly openapi: string;
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, object>> };
}

let http: HttpHarness;
let document: Document;

beforeAll(async () => {
  http = await startHttp();
  document = (await http.app.inject('/docs/openapi.json')).json<Document>();
});

afterAll(() => http.close());

function operations(): { route: string; path: string; operation: Operation }[] {
  return Object.entries(document.paths).flatMap(([path, item]) =>
    Object.entries(item)
      .filter(([method]) => methods.includes(method))
      .map(([method, operation]) => ({ route: `${method.toUpperCase()} ${path}`, path, operation })),
  );
}

/** Every object in a part of the document, which may be a schema, with its JSON pointer. */
function schemasIn(part: unknown, pointer: string): (readonly [string, Schema])[] {
  if (typeof part !== 'object' || part === null) {
    return [];
  }
  return [[pointer, part], ...Object.entries(part).flatMap(([name, inner]) => schemasIn(inner, `${pointer}/${name}`))];
}

test('the document is the golden one; REWRITE=1 writes it anew', async () => {
  if (process.env.REWRITE === '1') {
    writeFileSync(golden, await format(JSON.stringify(document), { parser: 'json', printWidth: 120 }));
  }
  expect(document).toEqual(JSON.parse(readFileSync(golden, 'utf8')));
});

test('every route is in the document, and nothing else', () => {
  const routes = operations().map(({ route }) => route);
  expect(routes.sort()).toEqual([
    'DELETE /cluster/members/{id}',
    'DELETE /key',
    'DELETE /key/{path}',
    'DELETE /lease/{id}',
    'DELETE /limit',
    'DELETE /lock/{path}',
    'DELETE /schema',
    'DELETE /session',
    'DELETE /token/{id}',
    'GET /backup',
    'GET /cluster',
    'GET /cluster/founding',
    'GET /cluster/recovery',
    'GET /cluster/warnings',
    'GET /discovery/prometheus',
    'GET /key',
    'GET /key/{path}',
    'GET /lease',
    'GET /lease/{id}',
    'GET /limit',
    'GET /livez',
    'GET /lock',
    'GET /lock/{path}',
    'GET /metrics',
    'GET /probe',
    'GET /readyz',
    'GET /rights',
    'GET /rights/visitors',
    'GET /schema',
    'GET /schema/concealed',
    'GET /status',
    'GET /token',
    'GET /token/self',
    'GET /usage',
    'GET /watch',
    'HEAD /key/{path}',
    'PATCH /token/{id}',
    'POST /batch',
    'POST /cluster/leader',
    'POST /cluster/level',
    'POST /erase/{path}',
    'POST /increment/{path}',
    'POST /join',
    'POST /key',
    'POST /lease',
    'POST /lease/{id}/keepalive',
    'POST /lock/{path}',
    'POST /restore',
    'POST /session',
    'POST /token',
    'POST /txn',
    'PUT /cluster/size',
    'PUT /key/{path}',
    'PUT /limit',
    'PUT /rights',
    'PUT /schema',
    'PUT /token/{id}',
  ]);
});

describe('every operation', () => {
  test('has a summary and an id of its own', () => {
    const ids = operations().map(({ operation }) => operation.operationId);
    expect(new Set(ids).size).toBe(ids.length);
    expect(operations().filter(({ operation }) => (operation.summary ?? '') === '')).toEqual([]);
  });

  test('declares the parameters of its path, each name once', () => {
    for (const { path, operation } of operations()) {
      const inPath = operation.parameters.filter((parameter) => parameter.in === 'path');
      expect(inPath.map(({ name }) => `{${name}}`)).toEqual(path.match(/\{[^}]+\}/g) ?? []);
      expect(inPath.every(({ required }) => required === true)).toBe(true);
      const names = operation.parameters.map((parameter) => `${parameter.in} ${parameter.name}`);
      expect(new Set(names).size).toBe(names.length);
    }
  });

  test('has a schema for each parameter and body', () => {
    for (const { operation } of operations()) {
      const described: readonly object[] = [
        ...operation.parameters,
        ...Object.values(operation.requestBody?.content ?? {}),
      ];
      expect(described.filter((part) => !('schema' in part))).toEqual([]);
    }
  });

  test('has a named schema for its request and response bodies', () => {
    for (const { route, operation } of operations()) {
      const media = [operation.requestBody, ...Object.values(operation.responses)].flatMap((body) =>
        Object.values<object>(body?.content ?? {}),
      );
      expect([route, media]).toMatchObject([route, media.map(() => ({ schema: { $ref: expect.any(String) } }))]);
    }
  });

  test('has an example for each required parameter', () => {
    const required = operations().flatMap(({ operation }) =>
      operation.parameters.filter((one) => one.required === true),
    );
    expect(required.filter((one) => !('example' in one || 'example' in one.schema))).toEqual([]);
  });

  test('takes a token, except for the probes and the logout', () => {
    const open = operations().filter(({ operation }) => operation.security?.length === 0);
    expect(open.map(({ route }) => route)).toEqual(['DELETE /session', 'GET /livez', 'GET /readyz', 'GET /probe']);
  });

  test('keeps the tag after which generated clients name its class', () => {
    const roots: Readonly<Record<string, readonly string[]>> = {
      keys: ['key', 'increment', 'erase', 'txn', 'batch', 'watch'],
      locks: ['lock'],
      leases: ['lease'],
      schemas: ['schema'],
      usage: ['usage', 'limit'],
      discovery: ['discovery'],
      cluster: ['cluster', 'join', 'status', 'backup', 'restore'],
      tokens: ['token', 'rights', 'session'],
      health: ['livez', 'readyz', 'probe', 'metrics'],
    };
    for (const { path, operation } of operations()) {
      expect(roots[operation.tags.join()]).toContain(path.split('/')[1]);
    }
  });

  test('answers errors as problems, with the request id', () => {
    for (const { route, operation } of operations()) {
      for (const [status, response] of Object.entries(operation.responses)) {
        expect(response.headers).toHaveProperty('X-Request-Id');
        const hasProblem = /^[45]|default/.test(status) && !route.startsWith('HEAD');
        expect(Object.keys(response.content ?? {}).includes('application/problem+json')).toBe(hasProblem);
      }
    }
  });

  test('takes one type of body, so that generated clients encode it', () => {
    const types = operations().map(({ operation }) => Object.keys(operation.requestBody?.content ?? {}).join());
    expect(new Set(types)).toEqual(new Set(['', 'application/json', 'application/octet-stream']));
  });

  test('has no header parameter that the specification tells tools to ignore', () => {
    const names = operations().flatMap(({ operation }) => operation.parameters.map(({ name }) => name));
    expect(names.filter((name) => /^(accept|content-type|authorization)$/i.test(name))).toEqual([]);
  });

  test('documents the parameters that it takes', async () => {
    const reading = operations().filter(({ route }) => !route.startsWith('HEAD') && route !== 'GET /livez');
    for (const { route, path, operation } of reading) {
      const documented = operation.parameters.filter((parameter) => parameter.in === 'query').map(({ name }) => name);
      const url = `${path.replace('{path}', 'some')}?no-such-parameter=1`;
      const refused = await http.app.inject({ method: route.split(' ')[0] as 'GET', url });
      const taken = /accepts (.*) in the query/.exec(refused.json<{ detail: string }>().detail)?.[1]?.split(', ');
      expect(taken?.sort()).toEqual(documented.length === 0 ? ['no parameters'] : documented.sort());
    }
  });
});

test('the errors that a caller handles are listed, and the general ones share a response', () => {
  const statusesOf = (method: string) =>
    Object.keys(document.paths['/key/{path}']?.[method]?.responses ?? {}).join(' ');
  expect(statusesOf('put')).toBe('200 307 400 404 409 412 413 422 504 507 default');
  expect(statusesOf('get')).toBe('200 304 307 400 404 410 412 504 default');
});

test('every integer that can exceed 32 bits has the format int64, because generators choose 32 bits otherwise', () => {
  const narrow = schemasIn(document, '').filter(
    ([, { type, format: bits, minimum = -Infinity, maximum = Infinity }]) =>
      [type].flat().includes('integer') && bits !== 'int64' && (minimum < -(2 ** 31) || maximum >= 2 ** 31),
  );
  expect(narrow.map(([pointer]) => pointer)).toEqual([]);
});

test('every reference leads to a component', () => {
  const references = JSON.stringify(document).match(/"#\/components\/schemas\/[^"]+"/g) ?? [];
  const names = new Set(references.map((reference) => reference.slice('"#/components/schemas/'.length, -1)));
  expect([...names].filter((name) => !(name in document.components.schemas))).toEqual([]);
  expect(document.openapi).toBe('3.1.0');
});

test('every component has a name that was given to it: those that are made up repeat', () => {
  expect(Object.keys(document.components.schemas).filter((name) => !/^[A-Z]/.test(name))).toEqual([]);
});

test.each([
  ['/docs', 'text/html'],
  ['/docs/swagger-ui.css', 'text/css'],
  ['/docs/swagger-ui-bundle.js', 'javascript'],
  ['/docs/swagger-ui-init.js', 'javascript'],
])('the explorer serves %s', async (url, type) => {
  const answer = await http.app.inject(url);
  expect([answer.statusCode, answer.headers['content-type']]).toEqual([200, expect.stringContaining(type)]);
});

test('what the explorer sends for the path parameter arrives as the key', async () => {
  // It replaces the parameter by its percent-encoded value.
  const url = `/key/${encodeURIComponent('app/db url')}`;
  await http.app.inject({ method: 'PUT', url, payload: '"v"', headers: { 'content-type': 'application/json' } });
  expect(kept(http.store.read().keyspace.get('app/db url'))?.value).toBe('"v"');
});
