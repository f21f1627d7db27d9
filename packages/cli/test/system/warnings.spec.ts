import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { ProcessCluster, quickBootstrap, stableLeader } from '../../../../test/support/cluster/process-cluster.js';
import { eventually } from '../../../../test/support/eventually.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

const folder = mkdtempSync(join(tmpdir(), 'raftdb-warnings-'));
const wrongClock = new URL('../../../../test/support/cluster/wrong-clock.mjs', import.meta.url);
const untilDay = (day: number) => ({ notBefore: new Date(0), notAfter: new Date(Date.now() + day * 86_400_000) });

let cluster: ProcessCluster;

beforeAll(async () => {
  const ca = await makeAuthority('test', untilDay(9));
  const valid = await issueCertificate(ca, ['127.0.0.1'], untilDay(9));
  const expired = await issueCertificate(ca, ['127.0.0.1'], untilDay(-1));
  const files = { 'ca.crt': ca.cert, 'tls.crt': valid.cert, 'tls.key': valid.key, ...expired, root: 's'.repeat(40) };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(folder, name), text);
  }
  const sso = { url: 'https://127.0.0.1', audience: 'raftdb', keysFile: join(folder, 'none') };
  const faults: Record<string, Record<string, string>> = {
    node02: { NODE_OPTIONS: `--import=${wrongClock.href}` },
    node03: { RAFTDB_JWT_ISSUERS: JSON.stringify({ sso }) },
    node04: { RAFTDB_TLS_CERT: join(folder, 'cert'), RAFTDB_TLS_KEY: join(folder, 'key') },
  };
  const secure = ['--tls-dir', folder, '--tls-mode=accept', '--root-token-file', join(folder, 'root')];
  cluster = await ProcessCluster.start(4, [...stableLeader, ...quickBootstrap, ...secure], {
    env: (id) => faults[id] ?? {},
  });
});

afterAll(async () => {
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

/** A member that stalls is left unchecked, so it polls. */
async function statusWith(id: string, lines: readonly RegExp[]): Promise<Run | undefined> {
  const args = ['status', '--token-file', 'root', '--endpoints', cluster.node(id).url];
  let run: Run | undefined;
  const hasLines = async (): Promise<boolean> => {
    run = await endOf(startIn(folder, args, {}));
    const { out } = run;
    return lines.every((line) => line.test(out));
  };
  await eventually(hasLines, { failure: () => JSON.stringify(run), timeoutMs: 30_000 });
  return run;
}

it.each(['node01', 'node02', 'node03', 'node04'])('the status from %s names the faults of all members', async (id) => {
  const run = await statusWith(id, [
    /^The cluster works, but has 3 warnings/,
    /CLOCK_SKEW on node02: its clock is 7\d{3} s ahead/,
    /ISSUER_KEYS_MISSING on node03: .*issuer sso.*ENOENT/,
    /CERTIFICATE_INVALID on node04: .*has expired/,
  ]);
  expect(run?.code).toBe(0);
});

it('the status does not wait for a frozen member', async () => {
  cluster.node('node03').signal('SIGSTOP');
  const run = await statusWith('node01', [/CLOCK_SKEW on node02/]);
  expect(run?.out).toContain('not checked for warnings: node03');
});
