import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { storedConfig } from '../../../client/src/nestjs/config/stored-config.js';
import { applyFiles } from '../../src/config/documents.js';
import { importTree } from '../../src/trees/import-tree.js';
import { InProcess } from '../support/in-process.js';

const awkward = [
  ...'__proto__ constructor toJSON then value previous header kvs / /login a/b a/ a a.b . .. ~1 0 007 <<'.split(' '),
  ...'null true no 1e3 1234e567 .inf 2026-01-02 #x //x /*x*/ *x &x !x --- %20 " \\ é 😀'.split(' '),
  ...['', ' ', 'a: b', 'a\nb\n', '\r\n', '\0', 'a\0base64', '\u2028', 'x'.repeat(1100)],
];
const text = fc.oneof(fc.constantFrom(...awkward), fc.string(), fc.string({ unit: 'binary' }));
const scalar = fc.oneof(
  text,
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.constantFrom(null, true, false),
);
const { object } = fc.letrec<{ object: object; value: unknown }>((tie) => ({
  object: fc.array(fc.tuple(text, tie('value')), { maxLength: 4 }).map((members) => Object.fromEntries(members)),
  value: fc.oneof({ maxDepth: 3 }, scalar, tie('object'), fc.array(tie('value'), { maxLength: 3 })),
}));
const everyName = Object.fromEntries(awkward.map((name) => [name, { [name]: name }]));
const runs = { seed: 1, numRuns: 100, examples: [[everyName], [{ nested: everyName }]] as [object][] };

/** Jest's equality gives names such as `constructor` a meaning. */
function canonical(value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return JSON.stringify(value);
  }
  const members = Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}:${canonical(member)}`);
  return Array.isArray(value) ? `[${members.join()}]` : `{${members.sort().join()}}`;
}

let cli: InProcess;

beforeAll(async () => {
  cli = await InProcess.start();
});
afterAll(() => cli.stop());

describe.each([
  ['app.json', (value: object) => JSON.stringify(value, null, 2)],
  // The library does not quote the name of YAML's merge key.
  ['app.yaml', (value: object) => stringify(value, { compat: 'yaml-1.1' }).replace(/^([ :-]*)<<:/gm, '$1"<<":')],
])('any object in %s reaches the application unchanged', (name, serialize) => {
  it('by config apply', async () => {
    const property = fc.property(object, async (value) => {
      const run = await cli.run({}, (context) => applyFiles(context, 'app', [cli.file(name, serialize(value))]));
      expect(run).toEqual({ ...run, code: 0 });
      expect(canonical(await storedConfig({ ...cli.server.options(), key: 'app' })())).toBe(canonical(value));
    });
    await fc.assert(property, runs);
  });

  it('by import, unless that warns or refuses', async () => {
    const prefix = 'app/';
    const property = fc.property(object, async (value) => {
      await cli.client.deletePrefix(prefix);
      const { errors } = await cli.run({ prefix }, (context) => importTree(context, cli.file(name, serialize(value))));
      fc.pre(errors === '');
      expect(canonical(await storedConfig({ ...cli.server.options(), prefix })())).toBe(canonical(value));
    });
    await fc.assert(property, { ...runs, maxSkipsPerRun: 1 });
  });
});
