import { expect, it } from '@jest/globals';
import { mergeFiles } from '../../src/documents/merge-files.js';
import { parseFile } from '../../src/documents/read-document.js';

const defaults = 'limits: {rate: 5, hosts: [a, b]}\nregion: eu\nunset:\nlist: [{a: 1}]';

function merge(texts: readonly string[], { type = 'yaml', document }: { type?: string; document?: number[] } = {}) {
  const notes: string[] = [];
  const output = { note: (text: string) => void notes.push(text) };
  const files = texts.map((text, index) =>
    parseFile({ name: `${index}.${type}`, bytes: Buffer.from(text) }, { isOverride: index > 0 }, output),
  );
  return { json: mergeFiles(files, { document }), notes };
}

it.each([
  ['region: us\nlimits:\n  # rate: 50\n', 'line 2: limits', 3],
  ['limits:\r\n  hosts: # none\r\n  # - c\r\n', 'line 2: limits.hosts', 2],
  ['{region}', 'line 1: region', 1],
  ['shared: &shared\n  rate:\nlimits:\n  <<: *shared', 'line 2: limits.rate', 1],
  ['shared: &shared\nlimits: *shared', 'line 1: limits', 3],
])('warns of the values that a bare name deletes in %j', (override, place, lostValues) => {
  expect(merge([defaults, override])).toMatchObject({
    notes: [expect.stringContaining(`1.yaml, ${place} has no value, which deletes ${lostValues} earlier value`)],
  });
});

it.each(['limits: null', 'limits: ~', 'limits: {}', 'region: ""', 'other:', 'unset:', 'list:\n- a:'])(
  'does not warn of %j',
  (override) => {
    expect(merge([defaults, override])).toMatchObject({ notes: [] });
  },
);

it('deletes by a bare name as by null, and does not count what a later file sets again', () => {
  expect(merge(['a: {b: 1, c: 2}\nd:', 'a:', 'a: {b: 3}'])).toMatchObject({
    json: '{"d":null,"a":{"b":3}}',
    notes: [expect.stringContaining('deletes 1 earlier value.')],
  });
});

it.each([
  ['yaml', 'a: b', '---\n# a: c\n'],
  ['json', '{"a":"b"}', '// none\n/* yet */'],
  ['env', 'a=b', '\ufeff# a=c\r\n'],
  ['properties', 'a=b', '! a=c'],
])('accepts a %s file without values only as an override', (type, base, comments) => {
  expect(merge([base, comments], { type, document: [1] })).toMatchObject({ json: '{"a":"b"}', notes: [] });
  expect(() => merge([base, ''], { type })).toThrow('put a comment in it');
  expect(() => merge([comments, base], { type })).toThrow('the document is empty');
});

it.each([
  ['yaml', '# header\n---\na: base\n---\n# a: staging\n---\na: production'],
  ['properties', '# header\n#---\na=base\n#---\n# a=staging\n#---\na=production'],
])('warns if a %s document that is commented out has shifted the numbers', (type, text) => {
  expect(merge([text], { type, document: [1, 2] }).notes).toEqual([expect.stringContaining('this is document 2')]);
});
