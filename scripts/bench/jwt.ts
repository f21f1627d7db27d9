import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { RaftdbClient } from '../../packages/client/src/index.js';
import type { CreatedToken } from '../../src/shared/protocol/tokens.js';
import { command } from './command.js';
import { atLeast, medians, rateRatio } from './figures.js';
import { fill, roundsInTurns, runBlock } from './load/block.js';
import type { Block } from './load/block.js';
import { get, KEYS, put } from './load/workloads.js';
import { scratchFolder } from './scratch-folder.js';
import { urlOf, withRaftdb } from './systems/raftdb.js';

const rootSecret = 'r'.repeat(40);
const rules = [{ access: 'write', prefix: '' }];
const WARM_UP_ROUNDS = 3;

/** The rates of three nodes for requests with a known JWT of the size that Kubernetes issues, beside those with a secret. */
export const jwt = command({ rounds: 11 }, async ({ rounds }) => {
  const folder = scratchFolder();
  const [rootFile, keysFile] = [join(folder, 'root'), join(folder, 'keys')];
  const { publicKey, privateKey } = await generateKeyPair('RS256');
  writeFileSync(rootFile, rootSecret, { mode: 0o600 });
  writeFileSync(keysFile, JSON.stringify({ keys: [await exportJWK(publicKey)] }));
  const subject = 'system:serviceaccount:default:shop';
  const claims = { iss: 'bench', aud: 'raftdb', sub: subject, pod: '.'.repeat(450) };
  const signed = await new SignJWT(claims)
    .setProtectedHeader({ alg: 'RS256' })
    .setExpirationTime('1h')
    .sign(privateKey);
  const issuers = JSON.stringify({ kubernetes: { url: claims.iss, audience: claims.aud, keysFile } });
  return withRaftdb({ flags: ['--root-token-file', rootFile, '--jwt-issuers', issuers] }, async (cluster) => {
    const admin = new RaftdbClient({ endpoints: cluster.nodes.map(urlOf), token: `root.${rootSecret}` });
    await admin.request('POST', '/token', {
      body: { name: 'bound', rules, binding: { issuer: 'kubernetes', subject } },
    });
    const { token: secret } = await admin.request<CreatedToken>('POST', '/token', { body: { name: 'shop', rules } });
    // Filling, and finding the leader, use no token.
    await admin.request('PUT', '/rights', { body: { required: false } });
    await fill(cluster, KEYS);
    const urls = await cluster.urls();
    await admin.request('PUT', '/rights', { body: { required: true } });
    await admin.close();
    const system = Object.assign(cluster, { urls: () => Promise.resolve(urls) });
    const rows: Record<string, Block> = {};
    const goals = [];
    for (const workload of [get({ clients: 64 }), put({ clients: 64 })]) {
      const run = (token: string): Promise<Block> => {
        const draw: typeof workload.draw = (...drawn) => ({ ...workload.draw(...drawn), token });
        return runBlock(system, { ...workload, draw, requests: 2048 }, 1);
      };
      await roundsInTurns([secret, signed], WARM_UP_ROUNDS, run);
      const [withSecret = [], withJwt = []] = await roundsInTurns([secret, signed], rounds, run);
      rows[`${workload.name}, secret`] = medians(withSecret);
      rows[`${workload.name}, JWT`] = medians(withJwt);
      goals.push(atLeast(0.9, `${workload.name}, with a JWT: with a secret`, rateRatio(withJwt, withSecret)));
    }
    return { tables: { requests: rows }, goals };
  });
});
