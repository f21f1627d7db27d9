import { expect, it } from '@jest/globals';
import { withMember } from '../../src/forwarding/with-member.js';

const stored = String.raw`{"n": 1, "2": 12345678901234567890, "1": 1.0, "s": "é\u00e9\"n\": 1}"}`;

it.each([
  [
    'replaces a member, and none of that name in a value',
    `{"value":${stored},"n":1}\n`,
    `{"value":${stored},"n":25}\n`,
  ],
  ['adds a member that is missing', `{"value":${stored}}\n`, `{"value":${stored},"n":25}\n`],
  ['keeps the indentation', '{\n  "n": 100,\n  "b": 2\n}\n', '{\n  "n": 25,\n  "b": 2\n}\n'],
  ['leaves what is no JSON object', '<p>{"n":1}', '<p>{"n":1}'],
])('%s', (_name, body, expected) => {
  // A response can be a view of a larger buffer.
  const view = Buffer.from(`...${body}`).subarray(3);
  expect(Buffer.from(withMember(view, 'n', 25)).toString()).toBe(expected);
});
