import { expect, it } from '@jest/globals';
import { Check } from '../../src/sync/check.js';

const path = '/a b/$&.conf';

it.each([
  [' nginx  -t -c\n', ['nginx', '-t', '-c', path]],
  ['lint --config=%s -q', ['lint', `--config=${path}`, '-q']],
  [`"C:\\My Tools\\lint" -g 'a "b";' --in="it's" ''`, ['C:\\My Tools\\lint', '-g', 'a "b";', "--in=it's", '', path]],
])('splits %j into words, and adds the path', (line, command) => {
  expect(new Check(line).commandFor(path)).toEqual(command);
});

it.each(['', ' ', 'lint "a', 'true && lint', 'cat %s | lint', 'lint <%s'])('refuses %j', (line) => {
  expect(() => new Check(line)).toThrow(/^--check /);
});
