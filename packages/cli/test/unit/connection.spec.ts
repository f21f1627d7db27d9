import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { RaftdbClient } from '../../../client/src/index.js';
import type { ConnectionOptions } from '../../src/connection.js';
import { clientOptions, completed, variables as variableNames } from '../../src/connection.js';
import { connectionFlags } from '../../src/recovery/undo.js';

const before = { ...process.env };
const tlsOptions = ['cacert', 'cert', 'key'] as const;
/** Stands in for a certificate or key: no connection is made. */
const anyFile = 'package.json';
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftctl-profiles-'));
  mkdirSync(join(folder, 'raftctl'));
  const profiles = { one: { endpoints: 'host-01', 'token-file': 'of-profile' }, wrong: { tokenfile: 'x' } };
  const withTls = Object.fromEntries(tlsOptions.map((option) => [option, { [option]: anyFile }]));
  writeFileSync(join(folder, 'raftctl', 'profiles.json'), JSON.stringify({ ...profiles, ...withTls }));
});

afterEach(() => {
  process.env = { ...before };
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const set = (variables: Readonly<Record<string, string>>): void => {
  process.env = { ...before, XDG_CONFIG_HOME: folder, ...variables };
};

it('a flag counts more than a variable, and that more than a profile', () => {
  set({ RAFTDB_PROFILE: 'one', RAFTDB_TOKEN: 'of-variable' });
  expect(completed({})).toMatchObject({ endpoints: 'host-01', token: 'of-variable', tokenFile: undefined });
  expect(completed({ tokenFile: 'of-flag' })).toMatchObject({ token: undefined, tokenFile: 'of-flag' });
});

it('reports each outage of all nodes once, and its end', () => {
  set({});
  const written = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const { onAttempt } = clientOptions({ endpoints: 'a' });
  for (const status of [200, null, null, 200, 200, null]) {
    onAttempt?.({ method: 'GET', route: 'watch', endpoint: 'a', attempt: 1, status, code: null, ms: 0 });
  }
  const outage = 'No node is responding: a. Retrying.\n';
  expect(written.mock.calls.flat()).toEqual([outage, 'a is responding again.\n', outage]);
  written.mockRestore();
});

it('reports only the first outages of a node that fails every other attempt', () => {
  set({});
  const written = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const { onAttempt } = clientOptions({ endpoints: 'a' });
  for (let attempt = 1; attempt <= 1000; attempt += 1) {
    onAttempt?.({
      method: 'GET',
      route: 'key',
      endpoint: 'a',
      attempt,
      status: attempt % 2 ? null : 200,
      code: null,
      ms: 0,
    });
  }
  expect(written.mock.calls).toHaveLength(20);
  written.mockRestore();
});

it('a flag that is empty leaves the variable as it is', () => {
  set({ RAFTDB_ENDPOINTS: 'host-02' });
  expect(completed({ endpoints: '' })).toMatchObject({ endpoints: 'host-02' });
});

it('refuses a profile with something that is no flag', () => {
  set({});
  expect(() => completed({ profile: 'wrong' })).toThrow('tokenfile');
});

/** Where a request would go. */
async function targetOf(flags: ConnectionOptions): Promise<string> {
  const seen = new AbortController();
  const send = ({ base }: { readonly base: URL }): Promise<never> => {
    seen.abort(base.origin);
    return Promise.reject(new Error('not sent'));
  };
  const transport = { send, close: (): void => undefined };
  const client = new RaftdbClient({ ...clientOptions(flags), transport, onAttempt: undefined });
  await client.get('a', { signal: seen.signal }).catch(() => undefined);
  await client.close();
  return seen.signal.reason as string;
}

describe.each(tlsOptions)('with %s', (option) => {
  it.each<[string, ConnectionOptions, Record<string, string>]>([
    ['flag', { [option]: anyFile }, {}],
    ['variable', {}, { [variableNames[option]]: anyFile }],
    ['profile', { profile: option }, {}],
  ])('from a %s, no token goes over plain HTTP', async (_source, flags, variables) => {
    set({ ...variables, RAFTDB_TOKEN: 'a.b', RAFTDB_ENDPOINTS: '' });
    expect(await targetOf(flags)).toBe('https://localhost:8091');
    expect(await targetOf({ ...flags, endpoints: 'one.test:81' })).toBe('https://one.test:81');
    expect(() => clientOptions({ ...flags, endpoints: 'one.test, HTTP://two.test' })).toThrow('clear text');
  });
});

describe('files as people save them', () => {
  const token = `abcdefghijkl.${'s'.repeat(43)}`;
  const phrase = 'a.root.secret.that.contains.several.dots';
  const wide = (text: string): Buffer => Buffer.from(`\ufeff${text}\r\n`, 'utf16le');
  const saved = (content: string | Buffer): string => {
    const home = mkdtempSync(join(folder, 'home-'));
    mkdirSync(join(home, 'raftctl'));
    writeFileSync(join(home, 'raftctl', 'profiles.json'), content);
    set({ XDG_CONFIG_HOME: home, RAFTDB_ENDPOINTS: '' });
    return join(home, 'raftctl', 'profiles.json');
  };

  it.each([
    [wide(token), token],
    [wide(token).swap16(), token],
    [`${phrase}\n`, `root.${phrase}`],
    [`\ufeffroot.${phrase}`, `root.${phrase}`],
  ])('reads token file %#', (content, expected) => {
    expect(clientOptions({ tokenFile: saved(content) }).token).toBe(expected);
  });

  it('names the encoding of a token file in UTF-16 without a mark', () => {
    const tokenFile = saved(Buffer.from(token, 'utf16le'));
    expect(() => clientOptions({ tokenFile })).toThrow(/--token-file .*save it as UTF-8/);
  });

  it.each([`Bearer ${token}`, `# production\n${token}`])('refuses the token file %j', (content) => {
    expect(() => clientOptions({ tokenFile: saved(content) })).toThrow(/--token-file .* only the token/);
  });

  it('reads a profile in UTF-16 with a list of endpoints and empty settings', () => {
    saved(wide('{"p": {"endpoints": ["a", "b"], "cacert": "", "token": null}}'));
    expect(completed({ profile: 'p' })).toEqual({ profile: 'p', endpoints: 'a,b' });
  });

  it.each([
    ['{"p": {"timeout": 5}}', /"timeout" .* unit/],
    ['{"p": {"endpoints": []}}', /"endpoints" .* empty/],
    ['{"p": "host"}', /must be an object/],
    ['null', /must be an object/],
    ['{"p": {},\n}', /not JSON on line 2/],
  ])('refuses the profiles %j', (content, message) => {
    saved(content);
    expect(() => completed({ profile: 'p' })).toThrow(message);
  });
});

it.each<[Record<string, string>, ConnectionOptions, string]>([
  [{}, {}, '--endpoints localhost:8091'],
  [{ RAFTDB_PROFILE: 'one' }, {}, '--profile one --endpoints host-01 --token-file of-profile'],
  [{ RAFTDB_ENDPOINTS: 'a', RAFTDB_CACERT: 'ca' }, { endpoints: '' }, '--endpoints a --cacert ca'],
  [{ RAFTDB_ENDPOINTS: 'a', RAFTDB_TOKEN_FILE: 'file' }, { endpoints: 'b' }, '--endpoints b --token-file file'],
  [
    { RAFTDB_ENDPOINTS: 'http://me:secret@a', RAFTDB_TOKEN: 'secret', RAFTDB_TOKEN_FILE: 'unused' },
    {},
    '--endpoints http://a',
  ],
])('a suggested command names the cluster of %j and %j, and no secret', (variables, options, flags) => {
  set(variables);
  expect(connectionFlags({ options }).join(' ')).toBe(flags);
});

it('reports no outage if the nodes fail one after another', () => {
  set({});
  const written = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const { onAttempt } = clientOptions({ endpoints: 'a,b' });
  for (const [endpoint, status] of [
    ['a', null],
    ['b', 200],
    ['b', null],
    ['a', 200],
  ] as const) {
    onAttempt?.({ method: 'GET', route: 'watch', endpoint, attempt: 1, status, code: null, ms: 0 });
  }
  expect(written.mock.calls).toEqual([]);
  written.mockRestore();
});
