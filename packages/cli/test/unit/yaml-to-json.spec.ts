import { expect, it, jest } from '@jest/globals';
import { yamlToJson } from '../../src/documents/yaml-to-json.js';

const convert = (text: string, note = jest.fn()): string => yamlToJson({ name: 'app.yaml', text }, { note });

it.each([
  ['[12345678901234567890, 2.50, 1e300, -.5, +1., 0xff, "1"]', '[12345678901234567890,2.50,1e300,-0.5,1,255,"1"]'],
  ['1.10: 2026-01-02\n007:\n__proto__: True', '{"1.10":"2026-01-02","007":null,"__proto__":true}'],
  ['a: &a {x: 1.0, y: 2}\nb: {y: 3, <<: *a}', '{"a":{"x":1.0,"y":2},"b":{"y":3,"x":1.0}}'],
  ['---\r\na: |\r\n  text\r\n---\r\n', '{"a":"text\\n"}'],
])('converts %j', (yaml, json) => {
  expect(convert(yaml)).toBe(json);
});

it.each([
  ['a: 1\na: 2', /line 2.*twice/],
  ['a: 1\n---\nb: 2', /line 2.*second/],
  ['mode: 0755', /leading zero/],
  ['commit: 1234e567', /line 1.*Infinity/],
  ['a: .inf', /no such number/],
  ['a: !secret', /Unresolved tag\. /],
  ['a: *secret', /^(?!.*secret).*alias/],
  ['a: &a [*a]', /own parent/],
  ['# nothing', /line 1.*empty/],
])('refuses %j', (yaml, message) => {
  expect(() => convert(yaml)).toThrow(message);
});

it('warns of a string that YAML 1.1 reads as a boolean', () => {
  const note = jest.fn();
  expect(convert('on: "no"\nkill: off', note)).toBe('{"on":"no","kill":"off"}');
  expect(note.mock.calls).toEqual([[expect.stringContaining('line 2: yes, no, on and off are strings')]]);
});
