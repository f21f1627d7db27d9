import assert from 'node:assert/strict';
import { ListObjectsV2Command } from '@aws-sdk/client-s3';
import { bucket, startSeaweed } from '../../../support/seaweed.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { expose } from '../expose.js';
import { follow, manual, valuesIn } from '../manual.js';
import type { Namespace } from '../namespace.js';
import { incarnationOf, install, installSecured, raftctl } from '../scenario.js';
import type { Context, Scenario } from '../scenario.js';
import { apply, change } from '../values.js';

/** Creates the job, waits for it, prints its log, and deletes it. */
export const backUp = manual('backups#Back up on Kubernetes', 1);

/** Creates the secret and the job, waits for the job, prints its log, and deletes both. */
export const restore = manual('backups#Restore on Kubernetes');

export const s3Backups: Scenario = {
  name: 's3-backups',
  needs: ['host-address'],
  async run(context) {
    const { shell, steps } = context;
    const s3 = await provideS3(context);
    await install(context, { backup: { keep: 2 } });
    await steps.planned('enable backups; nothing to restore yet', async () => {
      await enableBackups(shell);
      await shell.run(...restore.slice(0, 2));
      await shell.until('kubectl logs job/raftdb-restore', /no backup/i);
      await shell.run(`${at(restore, restore.length - 1)} --cascade=foreground`);
    });
    await shell.run(`${raftctl} put shops/berlin open`);
    const keptCount = await steps.planned('back up to S3 twice', async () => {
      await follow(shell, 'backups#Back up on Kubernetes', [1]);
      await shell.run(...backUp);
    });
    await steps.planned('a third backup evicts the first', async () => {
      assert.match(await shell.run(...backUp.slice(0, -1)), /deleted 1 old backup$/);
      await shell.run(...backUp.slice(-1));
      const listed = await s3.client.send(new ListObjectsV2Command({ Bucket: bucket, Prefix: 'raftdb/' }));
      assert.equal(listed.Contents?.length, 2);
    });
    await steps.planned('preview and restore a folder', async () => {
      const preview = manual('backups#Restore a folder on Kubernetes');
      await shell.run(`${raftctl} del --prefix shops/`);
      assert.match(await shell.run(...preview.slice(0, -1)), /shops\/berlin/);
      assert.equal(await shell.run(...preview.slice(-1), `${raftctl} ls shops/`), '');
      await shell.run(...preview.map((command) => command.replace(/ RESTORE_FLAGS=\S+/, '')));
      assert.equal(await shell.run(`${raftctl} get shops/berlin`), 'open');
    });
    await steps.disaster('restore all keys into a new release', keptCount, async () => {
      await shell.run('helm uninstall raftdb', 'kubectl delete pvc --all', apply, ...restore);
    });
  },
};

/** With the default memory, so that the backup is larger than the memory of its job. */
export const fullStore: Scenario = {
  name: 'full-store',
  runsAlone: true,
  async run(context) {
    const { shell, steps, writer } = context;
    await installSecured(context);
    await enableBackups(shell);
    const before = await incarnationOf(shell);
    const count = async (): Promise<number> => Number(await shell.run(`${raftctl} ls fill/ | wc -l`));
    const keptCount = await steps.fault('fill until refused, then make room', async () => {
      assert.equal(await writer.fill(), await count());
      assert.match((await shell.attempt(`${raftctl} status`)).stdout, /STORE_NEARLY_FULL/);
      await shell.run(`${raftctl} del --prefix --literal fill/50`);
    });
    const filled = await count();
    await steps.planned(`back up ${filled} values of 500 kB to a volume`, () => shell.run(...backUp));
    await steps.planned('delete them', () => shell.run(`${raftctl} del --prefix fill/`));
    await steps.disaster('restore them', keptCount, async () => {
      await shell.run(...restore);
      assert.equal(await count(), filled);
    });
    assert.equal(await incarnationOf(shell), before, 'a node was restarted');
  },
};

/** Backups go to the server of {@link provideS3}, or without one to a volume. */
export async function enableBackups(shell: Namespace): Promise<void> {
  const recipient = await shell.run(...manual('backups#Create a key'), 'cat backup.pub');
  const endpoint = shell.env.S3_ENDPOINT;
  const s3 = endpoint === undefined ? undefined : { endpoint };
  await change(shell, valuesIn('backups#Back up on Kubernetes'), { backup: { recipients: [recipient], s3 } });
}

/** Starts an S3 server that pods can reach, and creates the secret with its credentials. */
export async function provideS3(context: Context): ReturnType<typeof startSeaweed> {
  const { shell, defer } = context;
  const s3 = await startSeaweed();
  defer(() => s3.stop());
  shell.env.S3_ENDPOINT = (await expose(context, s3.env.AWS_ENDPOINT_URL ?? '')).origin;
  // Not exported: kubectl may need the caller's own AWS credentials.
  const keys = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'];
  await shell.run(
    keys.reduce(
      (command, key) => command.replace(`$${key}`, s3.env[key] ?? ''),
      at(manual('backups#Back up on Kubernetes'), 0),
    ),
  );
  return s3;
}
