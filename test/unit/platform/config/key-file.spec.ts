import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { loaded } from '../../../support/config/loaded.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const [a, b] = ['0123456789abcdef'.repeat(4), 'fe'.repeat(32)];
const folder = temporaryFolder();
const dataDir = join(folder, 'data');

function withFile(content: string | Uint8Array) {
  writeFileSync(join(folder, 'keys'), content);
  return loaded(['--encryption-key-file', join(folder, 'keys'), dataDir]);
}

it.each([
  ['no last line ending', `${a}\n${b}`],
  ['CRLF', `${a}\r\n${b}\r\n`],
  ['a byte order mark', `\ufeff${a}\n${b}\n`],
  ['UTF-16', Buffer.from(`\ufeff${a}\r\n${b}\r\n`, 'utf16le')],
  ['capitals', `${a}\n${b}\n`.toUpperCase()],
  ['comments, blank lines and spaces', `# since March\n\n  ${a} # new\n\t${b}\u00a0\n`],
])('a key file with %s gives the same keys', (_what, content) => {
  expect(withFile(content)).toEqual(withFile(`${a}\n${b}\n`));
  expect(JSON.stringify(withFile(content))).toContain(`${a}\\n${b}`);
});

it.each([
  ['a digit too few', `# keys\n${a}\n${b.slice(1)}\n`, 'line 3 is no key'],
  ['two keys on a line', `${a} ${b}\n`, 'line 1 is no key'],
  ['quotes', `"${a}"\n`, 'line 1 is no key'],
  ['base64', `${Buffer.from(b, 'hex').toString('base64')}\n`, 'line 1 is no key'],
  ['raw bytes', Buffer.from(a, 'hex'), 'is not text'],
  ['a comment in Latin-1', Buffer.from(`# Schl\u00fcssel\n${a}\n${b}\n`, 'latin1'), 'save it as UTF-8'],
  ['UTF-16 without a byte order mark', Buffer.from(a, 'utf16le'), 'save it as UTF-8'],
  ['nothing', '', 'on line 1'],
  ['only a comment', `# ${a}\n`, 'on line 1'],
])('a key file with %s is refused with the cause and the remedy, and without its text', (_what, content, cause) => {
  const result = withFile(content);

  expect(result).toEqual({ refusal: expect.stringMatching(new RegExp(`${cause}.*openssl rand -hex 32`)) });
  expect(JSON.stringify(result)).not.toMatch(/456789ab|fefefe|v7\+/);
});

it.each<[string, string[], Record<string, string>]>([
  ['as the file', ['--encryption-key-file', a], {}],
  ['as the file, with a digit too few', [`--encryption-key-file=${a.slice(1)}`], {}],
  ['as the file, in a variable', [], { RAFTDB_ENCRYPTION_KEY_FILE: `${a}\n${b}` }],
  ['with a flag that does not exist', [`--encryption-key=${a}`], {}],
  ['after a flag that does not exist', ['--encryption-key', a], {}],
  ['in a variable that does not exist', [], { RAFTDB_ENCRYPTION_KEY: a }],
  ['as a path', ['--encryption-key-file', `./${a}`], {}],
  ['as a stray argument', ['--encryption-key-file', a, b], {}],
])('a key that is given %s is refused without being shown', (_what, flags, env) => {
  const result = loaded([...flags, dataDir], env);

  expect(result).toEqual({ refusal: expect.any(String) });
  expect(JSON.stringify(result)).not.toMatch(/456789ab|fefefe/);
});
