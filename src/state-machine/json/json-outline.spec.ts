import { describe, expect, test } from '@jest/globals';
import { decodeText, encodeText } from '../../shared/lib/bytes.js';
import { scanOutline } from './json-outline.js';
import type { JsonPart } from './json-outline.js';

const options = { depthMax: 4, lists: ['list'], listDepthMax: 2, elementsMax: 6 };

/** The outline with texts as `<text>`. */
function shown(part: JsonPart): unknown {
  switch (part.kind) {
    case 'text':
      return `<${decodeText(part.text)}>`;
    case 'object':
      return Object.fromEntries([...part.members].map(([name, value]) => [name, shown(value)]));
    case 'list':
      return part.elements.map(shown);
  }
}

function outlineOf(body: string): unknown {
  const scanned = scanOutline(encodeText(body), options);
  return scanned.kind === 'outline' ? shown(scanned.root) : scanned;
}

test('looks into objects, and into the arrays that are named', () => {
  const body = ' { "a" : {"list": [1, 2]} , "list": [ {"\\u0061": 1.50, "b": [ ]}, 7 , [ 8 ] ], "c": "}" } ';
  const expected = { a: '<{"list": [1, 2]}>', list: [{ a: '<1.50>', b: '<[ ]>' }, '<7>', '<[ 8 ]>'], c: '<"}">' };
  expect(outlineOf(body)).toEqual(expected);
});

test.each([
  ['{}', {}],
  [' {"list" : [\n]}', { list: [] }],
  ['{"list": {"list": [1]}}', { list: '<{"list": [1]}>' }],
  [' [{"a": 1}] ', '<[{"a": 1}]>'],
  ['"x"', '<"x">'],
])('%s', (body, expected) => {
  expect(outlineOf(body)).toEqual(expected);
});

test('looks only as deep as it is told', () => {
  expect(outlineOf('{"list":[{"list":[{"list":[{}]}]}]}')).toEqual({ list: [{ list: [{ list: '<[{}]>' }] }] });
});

test('leaves out the elements after the most, and still reads them', () => {
  expect(outlineOf('{"list":[{"list":[1,2]},3,4,5,6,{}],"a":7}')).toEqual({
    list: [{ list: ['<1>', '<2>'] }, '<3>', '<4>', '<5>'],
    a: '<7>',
  });
  expect(outlineOf('{"list":[1,2,3,4,5,6,7,x]}')).toMatchObject({ kind: 'notJson', path: ['list', 7] });
});

describe('what is refused comes with its path', () => {
  test.each([
    ['{"a":1,"\\u0061":2}', ['a']],
    ['{"list":[0,{"b":1,"b":2}]}', ['list', 1, 'b']],
  ])('a member twice: %s', (body, path) => {
    expect(outlineOf(body)).toEqual({ kind: 'duplicateKey', path });
  });

  test('a value that is nested too deep, whatever it stands in', () => {
    expect(outlineOf('{"list":[{"list":[{"a":[[[[]]]]}]}]}')).toMatchObject({
      list: [{ list: [{ a: '<[[[[]]]]>' }] }],
    });
    expect(outlineOf('{"list":[{"a":[[[[[]]]]]}]}')).toEqual({ kind: 'tooDeep', offset: 18, path: ['list', 0, 'a'] });
  });

  test.each([
    '',
    '{',
    '{"a"',
    '{"a":',
    '{"a":1',
    '{"a":1,}',
    '{"list":[',
    '{"list":[1',
    '{"list":[1,]}',
    '{"list":[1}}',
  ])('what is no JSON: %j', (body) => {
    expect(outlineOf(body)).toMatchObject({ kind: 'notJson' });
  });

  test('the byte at which it is no JSON any more', () => {
    expect(outlineOf('{"list":[{"a":tru }]}')).toEqual({ kind: 'notJson', offset: 17, path: ['list', 0, 'a'] });
    expect(outlineOf('{} \nx')).toEqual({ kind: 'notJson', offset: 4, path: [] });
  });

  test.each(['{}x', '{} {}', '{"list":[1 2]}', '{"list":[1]]', '{a:1}', '{"a":"\\ud800"}', '{"a":tru}', '\ufeff{}'])(
    'what is no JSON either: %j',
    (body) => {
      expect(outlineOf(body)).toMatchObject({ kind: 'notJson' });
    },
  );
});
