import { expect, it, jest } from '@jest/globals';
import { compactJson, rawJson } from '../../../client/src/exact-json.js';
import type { DocumentFlags } from '../../src/documents/formats.js';
import { mergeFiles } from '../../src/documents/merge-files.js';
import { parseFile } from '../../src/documents/read-document.js';

function read(name: string, contents: string | Buffer, flags: DocumentFlags = {}, note = jest.fn()): string {
  return compactJson(rawJson(mergeFiles([parseFile({ name, bytes: Buffer.from(contents) }, flags, { note })], flags)));
}

it.each([
  ['a.json', '{"a": [1.0, [], /* x */], // y\n"b": "//,]",}', '{"a":[1.0,[]],"b":"//,]"}'],
  ['input', '// x\n/* y */ {"a": 1}', '{"a":1}'],
  ['input', '/*: 1', '{"/*":1}'],
  ['a.properties', 'a.b: #f00\n! x\nc = 1\\\n  2\nd\\ e \\u00e9', '{"a.b":"#f00","c":"12","d e":"é"}'],
  [
    '.env',
    '# x\nexport A=007 # y\nB="1\n#2\\n"\nC=\n__proto__=\'$A#\'',
    '{"A":"007","B":"1\\n#2\\n","C":"","__proto__":"$A#"}',
  ],
  ['dir/.env.local', ' A = b=c ', '{"A":"b=c"}'],
])('reads %s with %j, also as Windows saves it', (name, text, json) => {
  expect(read(name, text)).toBe(json);
  expect(read(name, Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'))).toBe(json);
});

it.each<[string, string | Buffer, string]>([
  ['a.json', '{"a": 1,\n"b": secret}', 'invalid JSON'],
  ['a.json', '{"a": 1,\n"a": "secret"}', 'twice'],
  ['a.json', '{\n"a": "secret\\ud800"}', 'surrogate'],
  ['a.json', `\n${'['.repeat(129)}`, 'deeper'],
  ['a.yaml', 'a: 1\nb: "\\Usecret12"', 'escape'],
  ['a.yaml', 'a: 1\nb: !secret!', 'tag'],
  ['a.yaml', 'a: 1\nb: *secret', 'alias'],
  ['a.yaml', '\n- secret', 'not a YAML mapping'],
  ['a.yaml', 'a: 1\n---\na: 2', '--document'],
  ['a.json', '{\n"a": -Infinity}', 'no NaN'],
  ['a.properties', '\n```\na=1\n```', 'Markdown'],
  ['a.yaml', 'a: &a secret\n<<: [*a]', 'only mappings'],
  ['a.env', 'A=1\nsecret', 'NAME=value'],
  ['a.env', 'A=1\nB="secret\nC="2"', 'not closed'],
  ['a.env', 'A=1\nB=secret#1', 'ambiguous'],
  ['a.properties', 'a=1\nb=C:\\users\\secret', 'hexadecimal'],
  ['a.properties', Buffer.from('a=1\nb=secreté', 'latin1'), 'UTF-8'],
])('refuses bad file %# (%s) with its line and cause, but not its value', (name, contents, cause) => {
  expect(() => read(name, contents)).toThrow(new RegExp(`^${name}, line 2: (?!.*secret).*${cause}`));
});

it.each(['a.json', 'a.yaml', 'a.env', 'a.properties'])('refuses an empty %s', (name) => {
  expect(() => read(name, '\n')).toThrow(`${name}, line 1: the document is empty`);
});

it.each([
  ['a.yaml', 'a:\n\u00a0\u00a0b: 1', 'no-break'],
  ['a.yaml', 'a:\n  b:\u00a01', 'no-break'],
  ['a.properties', 'a="b"', 'quotes'],
  ['a.properties', '\u001b[32m# comment\u001b[0m', 'color codes'],
  ['a.yaml', 'commit: 12345e6', 'commit hash'],
  ['a.json', '{"a": 1e999}', 'Infinity'],
  ['a.env', 'A=1\nA=2', 'twice'],
])('warns of %s with %j', (name, text, warning) => {
  const note = jest.fn();
  read(name, text, {}, note);
  expect(note.mock.calls).toEqual([[expect.stringContaining(warning)]]);
});

it.each([
  ['a.properties', 'a=\\"b\\"'],
  ['a.env', 'A=1\nA=1'],
])('does not warn of %s with %j, which is unambiguous', (name, text) => {
  const note = jest.fn();
  read(name, text, {}, note);
  expect(note).not.toHaveBeenCalled();
});

it.each([
  ['a.yaml', 'a: x\nb: x\n---\nb: y\n---\nb: z'],
  ['a.properties', 'a=x\nb=x\n#---\nb=y\n#---\nb=z'],
])('chooses and merges the documents of %s', (name, text) => {
  expect(read(name, text, { document: [2] })).toBe('{"b":"y"}');
  expect(read(name, text, { document: [1, 3] })).toBe('{"a":"x","b":"z"}');
  expect(() => read(name, text, { document: [4] })).toThrow('no document 4');
});
