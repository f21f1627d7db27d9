import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { RaftdbClient } from '../../packages/client/src/index.js';
import type { CreatedToken } from '../../src/api/tokens.js';
import type { Findings } from './command.js';
import { atLeast, median, medians } from './figures.js';
import { fill, roundsInTurns, runBlock } from './load/block.js';
import type { Block } from './load/block.js';
import { KEYS, workloadNamed } from './load/workloads.js';
import { scratchFolder } from './scratch-folder.js';
import { urlOf, withRaftdb } from './systems/raftdb.js';

const rootSecret = 'r'.repeat(40);
const rules = [{ access: 'write', prefix: '' }];
const WARM_UP_ROUNDS = 3;

/** The rates of three nodes for requests with a known JWT of the size that Kubernetes issues, beside those with a secret. */
export async function jwtRates(rounds: number): Promise<Required<Findings>> {
  const folder = scratchFolder();
  const [rootFile, keysFile] = [join(folder, 'root'), join(folder, 'keys')];
  const { publicKey, privateKey } = await generateKeyPair('RS256');
  writeFileSync(rootFile, rootSecret, { mode: 0o600 });
  writeFileSync(keysFile, JSON.stringify({ keys: [await exportJWK(publicKey)] }));
  const subject = 'system:serviceaccount:default:shop';
  const claims = { iss: 'bench', aud: 'raftdb', sub: subject, pod: '.'.repeat(450) };
  const jwt = await new SignJWT(claims).setProtectedHeader({ alg: 'RS256' }).setExpirationTime('1h').sign(privateKey);
  const issuers = JSON.stringify({ kubernetes: { url: claims.iss, audience: claims.aud, keysFile } });
  return withRaftdb({ flags: ['--root-token-file', rootFile, '--jwt-issuers', issuers] }, async (cluster) => {
    const admin = new RaftdbClient({ endpoints: cluster.nodes.map(urlOf), token: `root.${rootSecret}` });
    await admin.request('POST', '/token', {
      body: { name: 'bound', rules, binding: { issuer: 'kubernetes', subject } },
    });
    const { token: secret } = await admin.request<CreatedToken>('POST', '/token', { body: { name: 'shop', rules } });
    // Filling, and finding the leader, use no token.
    await admin.request('PUT', '/rights', { body: { required: false } });
    await fill(cluster, { from: 0, until: KEYS, valueBytes: 256 });
    const urls = await cluster.urls();
    await admin.request('PUT', '/rights', { body: { required: true } });
    await admin.close();
    const system = Object.assign(cluster, { urls: () => Promise.resolve(urls) });
    const rows: Record<string, Block> = {};
    const goals = [];
    for (const workload of ['GET consistent, 64 clients', 'PUT, 64 clients'].map(workloadNamed)) {
      const run = (token: string): Promise<Block> => {
        const draw: typeof workload.draw = (...drawn) => {
          const request = workload.draw(...drawn);
          return request && { ...request, token };
        };
        return runBlock(system, { ...workload, draw, requests: 2048 }, 1);
      };
      await roundsInTurns([secret, jwt], WARM_UP_ROUNDS, run);
      const [withSecret = [], withJwt = []] = await roundsInTurns([secret, jwt], rounds, run);
      rows[`${workload.name}, secret`] = medians(withSecret);
      rows[`${workload.name}, JWT`] = medians(withJwt);
      // Within a round, since the speed of the machine drifts.
      const ratios = withJwt.map(({ perSecond }, round) => perSecond / (withSecret[round]?.perSecond ?? NaN));
      goals.push(atLeast(0.9, `${workload.name}, with a JWT: with a secret`, median(ratios)));
    }
    return { tables: { requests: rows }, goals };
  });
}
