import { tmpdir } from 'node:os';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { bearer, TokenNode } from '../../../../test/support/http/token-node.js';
import { listenOnLoopback } from '../../../../test/support/ports.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';

let node: TokenNode;
let env: Record<string, string>;

beforeAll(async () => {
  node = await TokenNode.start();
  env = { RAFTDB_ENDPOINTS: `127.0.0.1:${await listenOnLoopback(node.http.app)}`, RAFTDB_TOKEN: node.root };
});

afterAll(() => node.http.close());

const raftctl = (command: string) => endOf(startIn(tmpdir(), command.split(' '), env));

it('prints the sum, and exits with 4 at a bound', async () => {
  expect(await raftctl('increment n --by -2 --ttl 1h')).toEqual({ code: 0, out: '-2\n', errors: '' });
  expect(JSON.parse((await raftctl('increment n -o json')).out)).toEqual({
    value: -1,
    revision: 2,
    remainingMs: expect.any(Number),
  });
  expect(await raftctl('increment n --max -1')).toMatchObject({
    code: 4,
    out: '',
    errors: expect.stringContaining('above -1'),
  });
  expect((await node.send('GET', '/key/n?meta', bearer(node.root))).json()).toHaveProperty('remainingMs');
});

it('refuses a fraction as invalid usage', async () => {
  expect(await raftctl('increment n --by 0.5')).toMatchObject({
    code: 2,
    errors: expect.stringContaining('Expected an integer'),
  });
});
