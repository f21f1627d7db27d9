import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { settingTable } from '../../../src/platform/config/table/settings.js';

const page = ['security', 'tls', 'tokens'].map((name) => readFileSync(`docs/operations/${name}.md`, 'utf8')).join('\n');

/** A setting or a route that was renamed would leave the page wrong where it matters most. */
it('the security pages name settings and routes that there are', () => {
  const { paths } = JSON.parse(readFileSync('test/support/http/openapi.json', 'utf8')) as { readonly paths: object };
  const known = new Set([...settingTable.flatMap(({ flag, env }) => [flag, env])]);
  const settings = [...page.matchAll(/`(--[a-z-]+|RAFTDB_[A-Z_]+)`/g)].map(([, name = '']) => name);
  expect(settings.length).toBeGreaterThan(15);
  expect(settings.filter((name) => !known.has(name))).toEqual([]);
  const routes = [...page.matchAll(/`(?:GET )?(\/(?!docs)[a-z/]+)`/g)].map(([, path = '']) => path);
  expect(routes.length).toBeGreaterThan(3);
  expect(routes.filter((path) => !(path in paths))).toEqual([]);
});
