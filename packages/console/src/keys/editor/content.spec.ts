import { expect, it } from '@jest/globals';
import { contentOf, inMode } from './content.js';

it.each([
  ['flag', 'one: line', 'text'],
  ['app.yml', 'one: line', 'yaml'],
  ['app', '\uFEFF# note\r\n\r\nserver:\r\n  port: 80', 'yaml'],
  ['cert', '-----BEGIN CERTIFICATE-----\nMIIB\n', 'text'],
])('opens the key %s with the string %j as %s', (name, text, mode) => {
  expect(contentOf(name, JSON.stringify(text)).mode).toBe(mode);
});

it.each([
  ['"a\\nb"', 'a\nb', '"a\\nb"'],
  ['{"a": 1.0}', '{"a": 1.0}', '{"a": 1.0}'],
  ['"10"', '10', '10'],
])('shows the JSON %s as the text %j, and that as the JSON %s', (stored, text, json) => {
  const asText = inMode({ mode: 'json', text: stored }, 'text', stored);
  expect([asText.text, inMode(asText, 'json', stored).text]).toEqual([text, json]);
});
