import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Cluster } from '../../../src/shared/protocol/cluster.js';
import { at } from '../../../src/shared/lib/assert.js';
import { blocksOf, commandsOf, stepsOf } from '../../support/documented-commands.js';
import type { Step } from '../../support/documented-commands.js';
import { until } from '../../support/eventually.js';
import { describeIf, hasProgram } from '../../support/optional.js';
import { startSeaweed, weed } from '../../support/seaweed.js';
import { folderShows } from '../../support/storage/damage-fixture.js';
import { hosts, Machines, operation } from './machines.js';

/** Writes until its input ends, and then prints how many writes were acknowledged. A failed write ends it with an error. */
const writer = `import { readFileSync } from 'node:fs';
import { RaftdbClient } from 'raftdb-client';
const [endpoints, folder] = process.argv.slice(1);
const tls = { ca: readFileSync(folder + '/certs/ca.crt') };
const store = new RaftdbClient({ endpoints, tls, tokenFile: folder + '/shop-token' });
let count = 0;
for (process.stdin.resume(); !process.stdin.readableEnded; count += 1) await store.put('reports/load/' + count, count);
await store.close();
console.log(count);`;

describeIf(hasProgram('age') && hasProgram('curl'))('the procedures for machines, on one secured cluster', () => {
  let machines: Machines;
  const lostNode = operation('recovery-machines', 'A lost node');
  const [emptyDisk, newMachine, replace] = [at(lostNode, 0), at(lostNode, 1), at(lostNode, 2)];

  const view = async (): Promise<Cluster> => JSON.parse(await machines.run('raftctl status -o json')) as Cluster;
  const voters = async (): Promise<string[]> => (await view()).members.filter(({ voter }) => voter).map(({ id }) => id);
  /** Through one node, and with the application's token. */
  const read = (host: string, key = 'reports/hello'): Promise<string> =>
    machines.run(`raftctl --endpoints ${host} --token-file shop-token get ${key} --level consistent`);

  beforeAll(() => {
    machines = new Machines();
  });

  afterAll(() => machines.destroy());

  it('install: three nodes require TLS and a token, and an application reaches only its keys', async () => {
    await machines.install();
    await machines.follow(operation('machines', 'Connect an application'));
    expect(await voters()).toEqual(hosts);
    await machines.run('raftctl --token-file shop-token put reports/hello world');
    expect(await read('host-03')).toBe('world');
    await expect(read('host-03', 'payroll')).rejects.toThrow('does not allow');
    expect(await machines.run('curl -s --cacert certs/ca.crt https://host-01:8091/key/a')).toContain('UNAUTHENTICATED');
    expect(await machines.run('curl -s http://host-01:8091/key/reports/hello || true')).not.toContain('world');
  });

  it('change a setting and upgrade: every node restarts, and no write fails or is lost', async () => {
    const pids = (): Promise<string[]> => Promise.all(hosts.map((host) => machines.run(`ssh ${host} cat raftd.pid`)));
    const before = await pids();
    const args = ['--input-type=module', '--eval', writer, hosts.join(), join(machines.folder, 'admin/raftdb-admin')];
    const child = spawn(process.execPath, args, { env: machines.env, stdio: ['pipe', 'pipe', 'inherit'] });
    const [exit, count] = [once(child, 'exit'), text(child.stdout)];
    try {
      const issuers = at(blocksOf('docs/operations/jwts.md', { language: 'ini' }), 0);
      // With keys in a file, no node calls the issuer.
      const offline = issuers.replace('"audience"', `"keysFile": "${machines.folder}/keys.json", "audience"`);
      const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ format: 'jwk' });
      await machines.run(
        `echo '${JSON.stringify({ keys: [key] })}' > "$HOSTS/keys.json"`,
        `cat >> raftdb.env <<'END'\n${offline}\nEND`,
      );
      await machines.follow(operation('machines', 'Change a setting'));
      expect((await view()).leaderId).toBe('host-02');
      const restarted = await pids();
      await machines.follow(operation('machines', 'Upgrade').slice(1));
      expect(new Set([...before, ...restarted, ...(await pids())]).size).toBe(9);
    } finally {
      child.stdin.end();
    }
    expect(await exit).toEqual([0, null]);
    expect(Number(await count)).toBeGreaterThan(20);
    expect(Number(await machines.run('raftctl ls reports/load/ | wc -l'))).toBe(Number(await count));
  });

  // The procedures below then run on encrypted data.
  it('encrypt the data, rotate the key, decrypt, and respond to a leak', async () => {
    const secrets = (heading: string) => stepsOf('docs/guides/secrets.md', heading);
    const restart = operation('machines', 'Change a setting').slice(0, 1);
    const shows = (text: string) =>
      hosts.map((host) => folderShows(join(machines.folder, host, 'var/lib/raftdb'), text));
    const [encrypt, [addKey, removeKey]] = [secrets('Encrypt the data').slice(0, 1), secrets('Rotate the key')];
    const isEncrypted = async (): Promise<void> => {
      const id = await machines.run('printf %s "$(head -n 1 data-keys)" | sha256sum | cut -c 1-16');
      expect(await machines.run('raftctl status')).toContain(`encrypted with key ${id} on ${hosts.join(', ')}`);
      expect([await read('host-02'), shows('reports/hello')]).toEqual(['world', [false, false, false]]);
    };

    for (const steps of [encrypt, [addKey], [removeKey]]) {
      await machines.follow([...(steps as Step[]), ...restart]);
      await isEncrypted();
    }
    await machines.follow([...secrets('Decrypt the data'), ...restart]);
    await machines.run('raftctl put reports/config LEAKED');
    expect(shows('LEAKED')).toContain(true);
    await machines.follow(secrets('Respond to a leak'));
    expect(shows('LEAKED')).toEqual([false, false, false]);
    await machines.run('sed -i 1d data-keys');
    await machines.follow(restart);
    await isEncrypted();
  }, 300_000);

  it('bind a token to the JWTs of the issuer that was added', async () => {
    await machines.follow(operation('jwts', 'Add an issuer'));
    expect(await machines.run('raftctl token list')).toMatch(/editors.*flags\//);
  });

  it('scale to five nodes and back to three', async () => {
    const steps = operation('machines', 'Scale');
    await machines.follow(steps.slice(0, 1));
    expect(await voters()).toEqual([...hosts, 'host-04', 'host-05']);
    expect(await read('host-05')).toBe('world');
    await machines.follow(steps.slice(1));
    expect(await voters()).toEqual(hosts);
  });

  it('renew the certificates, and replace the CA', async () => {
    await machines.run('cp certs/ca.crt former.crt');
    const renewals = (host: string): Promise<string> => machines.run(`ssh ${host} grep -c "'is renewed'" log || true`);
    for (const step of [...operation('tls', 'Renew certificates'), ...operation('tls', 'Replace the CA')]) {
      const before = await Promise.all(hosts.map(renewals));
      await machines.follow([step]);
      for (const [index, host] of hosts.entries()) {
        await until(async () => (await renewals(host)) !== before[index]);
        expect(await read(host)).toBe('world');
      }
    }
    await expect(machines.run('raftctl --cacert former.crt --timeout 2s status')).rejects.toThrow(/certificate/);
  });

  it('manage tokens, and reset the root token', async () => {
    expect(await machines.follow(operation('tokens', 'Manage tokens'))).toContain('"billing"');
    expect(await machines.follow(operation('tokens', 'Require tokens in a running cluster'))).toContain(
      '"hasRootToken":true',
    );
    await machines.run('cp root-token former-token');
    await machines.follow([...operation('tokens', 'The root token'), ...operation('machines', 'Change a setting')]);
    await expect(machines.run('raftctl --token-file former-token token list')).rejects.toThrow('ends with 4');
    expect(await machines.run('ssh host-01 cat /etc/raftdb/raftdb.env')).not.toContain('RESET');
  });

  it('restore all keys', async () => {
    await machines.run('sh backup.sh', 'raftctl put reports/hello spoilt', 'raftctl put reports/late gone');
    await machines.follow(operation('backups', 'Restore on machines'));
    expect(await read('host-02')).toBe('world');
    await expect(read('host-02', 'reports/late')).rejects.toThrow('ends with 3');
  });

  describeIf(hasProgram(weed, ['version']))('with backups in S3', () => {
    it('back up and restore', async () => {
      const s3 = await startSeaweed();
      try {
        const variables = { ...s3.env, AWS_EC2_METADATA_DISABLED: 'true', BACKUPS: 's3://backups/raftdb' };
        const exports = Object.entries(variables).map(([name, value]) => `echo export ${name}=${value} >> env.sh`);
        await machines.run('cp env.sh local.sh', ...exports, '. ./env.sh', 'sh backup.sh');
        expect(await machines.follow(operation('backups', 'Restore on machines'))).toContain('from s3://backups/');
      } finally {
        await s3.stop();
        await machines.run('mv local.sh env.sh', '. ./env.sh');
      }
    });
  });

  it('replace a node whose data is damaged, and one whose machine is gone', async () => {
    await machines.kill('host-02');
    await machines.run(`ssh host-02 'echo damaged > /var/lib/raftdb/data/log.db && systemctl start raftd'`);
    await until(async () => (await machines.run('ssh host-02 cat raftd.exit || true')) === '5');
    await machines.follow([emptyDisk, replace]);
    expect(await read('host-02')).toBe('world');

    await machines.lose('host-02');
    await machines.follow([newMachine, replace]);
    expect(await voters()).toEqual(hosts);
    expect(await read('host-02')).toBe('world');
  });

  it('recover from quorum loss', async () => {
    const { clusterId } = await view();
    const steps = operation('recovery-machines', 'Quorum loss');
    await machines.kill('host-02');
    await machines.lose('host-03');
    const recovery = 'raftctl --endpoints host-01 recovery -o json';
    await until(async () => (await machines.run(recovery)).includes('"isQuorumLost":true'));
    await machines.follow(steps.slice(0, 2));
    await machines.run('raftctl put reports/alone served');
    await machines.follow([emptyDisk]);
    await machines.run('sh deploy.sh host-03');
    await machines.follow(steps.slice(2));
    expect(await voters()).toEqual(hosts);
    expect((await view()).clusterId).toContain(`${String(clusterId)}.`);
    expect([await read('host-03'), await read('host-03', 'reports/alone')]).toEqual(['world', 'served']);
  });

  it('restore offline into a new cluster, which has the tokens again', async () => {
    const { clusterId, revision } = await view();
    const steps = operation('recovery-machines', 'A lost cluster');
    await machines.lose(...hosts);
    await machines.run(`sh deploy.sh ${hosts.join(' ')}`);
    const FILE = await machines.run('ls "$BACKUPS"/*.backup | tail -n 1');
    await machines.follow([...operation('recovery-machines', 'Restore offline'), at(steps, 1)], { FILE });
    await machines.run(at(steps, 2).script.replace(/--tokens\b/g, '--tokens-only'));
    await machines.follow(steps.slice(-1));
    expect(await read('host-03', 'reports/alone')).toBe('served');
    expect((await view()).clusterId).not.toBe(clusterId);
    expect((await view()).revision).toBeGreaterThan(revision);
  });

  it('have all been run, except those of service.spec.ts and lost-cluster.spec.ts', () => {
    const elsewhere = [
      ...operation('machines', 'Prepare the machines'),
      at(operation('machines', 'Upgrade'), 0),
      ...operation('recovery-machines', 'A lost cluster'),
      ...operation('recovery-machines', 'A lost admin machine'),
    ].map(({ script }) => script);
    const scripts = ['machines', 'backups', 'recovery-machines', 'tls', 'tokens', 'jwts']
      .flatMap((page) => commandsOf(`docs/operations/${page}.md`))
      .filter((script) => !/^(helm|kubectl) /m.test(script) && !elsewhere.includes(script));
    expect(scripts.filter((script) => !machines.followed.has(script))).toEqual([]);
  });
});
