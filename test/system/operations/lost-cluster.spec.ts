import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { bundleApplication, runDrill } from '../../support/drill/drill.js';
import { describeIf, hasProgram } from '../../support/optional.js';
import { canStartPostgres } from '../../support/postgres/postgres.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { hosts, Machines, operation } from './machines.js';

const stops: (() => unknown)[] = [];

afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) {
    await stop();
  }
});

/** @returns The status of the rebuilt cluster. */
async function drill(settings: readonly string[], dropDatabase?: () => Promise<unknown>): Promise<string> {
  const cluster = new Machines();
  stops.push(() => cluster.destroy());
  await cluster.install(...settings);
  const file = join(cluster.folder, 'application.mjs');
  await bundleApplication(file);
  await runDrill({
    endpoints: hosts.map((host) => `https://${host}:8091`),
    otherUrls: ['https://host-01:8191'],
    ca: await cluster.run('cat certs/ca.crt'),
    startApplication: () => {
      const child = spawn(process.execPath, [file], { env: cluster.env });
      stops.push(() => child.kill());
      return child;
    },
    raftctl: (args) => cluster.run(`raftctl ${args}`),
    backUp: () => cluster.run('sh backup.sh'),
    restore: () => cluster.follow(operation('backups', 'Restore on machines')),
    destroy: async () => {
      await cluster.lose(...hosts);
      await dropDatabase?.();
      // The admin machine is lost too.
      await cluster.run(
        'mv backup.key secrets.tar.age ~ && cd && rm -r raftdb-admin',
        'unset BACKUPS RAFTDB_ENDPOINTS RAFTDB_CACERT RAFTDB_TOKEN_FILE',
      );
    },
    rebuild: async (flags) => {
      const admin = operation('recovery-machines', 'A lost admin machine');
      await cluster.follow(admin.slice(0, 1));
      await cluster.run('mv ~/backup.key ~/secrets.tar.age .', `echo '${flags}' > flags.yaml`);
      await cluster.follow([...admin.slice(1), ...operation('recovery-machines', 'A lost cluster')]);
    },
  });
  return cluster.run('raftctl status');
}

describeIf(hasProgram('age'))('"A lost cluster" in docs/operations/recovery-machines.md', () => {
  const healthy = /It tolerates 1 node failure.*host-01:8091/s;

  it('brings a running application back, with rising fences, its current configuration and no anonymous read', async () => {
    expect(await drill([])).toMatch(healthy);
  });

  describeIf(canStartPostgres())('with Postgres', () => {
    it('does the same', async () => {
      const server = await PostgresServer.start({ settings: [] });
      stops.push(() => server.stop());
      const settings = ['RAFTDB_STORAGE=postgres', `RAFTDB_POSTGRES_URL=${server.url}`];
      const drop = `DROP SCHEMA ${hosts.map((host) => `"raftdb_${host}"`).join()} CASCADE`;
      expect(await drill(settings, () => server.query(drop))).toMatch(healthy);
    });
  });
});
