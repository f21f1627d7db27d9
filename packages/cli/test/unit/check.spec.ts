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

it.each([
  [`sh -c 'jq . $1'`, ['jq . $1', path, path]],
  [`sh -c 'jq . $1' %s`, ['jq . $1', path, path]],
  [`timeout 5 /bin/bash -euo pipefail -c 'lint "$@"'`, ['lint "$@"', path, path]],
  ["bash.exe -ec -o pipefail -- 'lint ${1} || echo $0'", ['lint ${1} || echo $0', path, path]],
  [`sh -c 'lint $0'`, ['lint $0', path]],
  [`sh -c 'lint $@ || echo $0'`, ['lint $@ || echo $0', path, path]],
  [`sh -c 'lint $0 $@'`, ['lint $0 $@', path]],
  [`sh -c 'lint $1' _`, ['lint $1', '_', path]],
  [`sh -c 'lint %s'`, [`lint ${path}`]],
  [`sh check.sh -c '$1'`, ['$1', path]],
  [`grep -c '$1'`, ['$1', path]],
])('passes the path to %s where it is expected', (line, end) => {
  expect(new Check(line).commandFor(path).slice(-end.length)).toEqual(end);
});

it.each([`sh -c 'jq . '`, 'bash -c ./check _'])('refuses %s, which ignores the path', (line) => {
  expect(() => new Check(line)).toThrow('"$1"');
});
