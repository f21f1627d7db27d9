import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap, stableLeader } from '../../../support/cluster/process-cluster.js';
import { newKey, TestIssuer } from '../../../support/http/test-issuer.js';
import { hangFile } from '../../../support/hung-file.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const folder = temporaryFolder();
const secret = 's'.repeat(40);
const pathOf = (name: string): string => join(folder, name);
const certificates = ['tls.crt', 'tls.key', 'ca.crt'].map((name) => `tls/localhost/${name}`);
const issuer = Object.assign(new TestIssuer(), { url: 'https://sso.test' });

let cluster: ProcessCluster;
let node: NodeProcess;

beforeAll(async () => {
  await makeCertificates({ hosts: ['localhost'], folder: pathOf('tls') });
  writeFileSync(pathOf('root'), secret);
  writeFileSync(pathOf('members'), '1');
  writeFileSync(pathOf('keys'), JSON.stringify({ keys: [issuer.key.jwk] }));
  cluster = await ProcessCluster.start(1, [
    ...quickBootstrap,
    ...stableLeader,
    '--tls-mode=accept',
    `--tls-dir=${pathOf('tls/localhost')}`,
    `--root-token-file=${pathOf('root')}`,
    `--members-file=${pathOf('members')}`,
    `--audit-file=${pathOf('audit')}`,
    `--jwt-issuers=${issuer.setting({ keysFile: pathOf('keys') })}`,
  ]);
  node = cluster.node('node01');
  const token = { name: 'app', binding: { issuer: 'sso', subject: 'app' }, rules: [{ access: 'write', prefix: '' }] };
  await node.json('/token', {
    method: 'POST',
    headers: { authorization: `Bearer root.${secret}` },
    body: JSON.stringify(token),
  });
});

afterAll(async () => {
  await cluster.destroy();
});

async function put(jwt: string): Promise<number> {
  return (await node.json('/key/a', { method: 'PUT', headers: { authorization: `Bearer ${jwt}` }, body: '1' })).status;
}

it('a node that starts waits for a hung certificate, and names it', async () => {
  const path = pathOf('tls/localhost/tls.crt');
  const content = readFileSync(path, 'utf8');
  expect(await node.stop('SIGTERM')).toBe(0);
  const release = hangFile(path);
  node.start();
  await node.says(`${path} has not responded`);
  release(content);
  await node.ready();
});

it('a node whose mounted files all hang reports that, verifies JWTs, writes, and shuts down', async () => {
  expect(await put(issuer.jwt())).toBe(200);
  for (const name of ['members', 'members.recovery', 'keys', 'audit', ...certificates]) {
    hangFile(pathOf(name));
  }
  // An unknown key makes the node read the issuer's file.
  await put(issuer.jwt({}, { key: newKey() }));
  await node.says('cannot load the keys of the issuer sso');
  await node.says(`the members file cannot be read: ${folder}`);
  await node.says(`${pathOf('audit')} has not responded`);
  await node.says(`the previous certificate stays in use: ${folder}`);
  expect(await put(issuer.jwt())).toBe(200);
  await node.ready();
  expect(await node.stop('SIGTERM')).toBe(0);
  expect(node.output).toContain('the process ends without waiting for');
  expect(node.output).not.toContain('connections are still open');
});
