import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3';
import { freePorts } from './ports.js';
import type { Environment } from './raftctl.js';

export const weed = process.env.WEED ?? 'weed';
export const bucket = 'backups';

const credentials = { accessKeyId: 'test-access-key', secretAccessKey: 'test-secret-key' };
const startMsMax = 120_000;

export interface Seaweed {
  readonly client: S3Client;
  /** Points raftctl at this server. */
  readonly env: Environment;
  stop(): Promise<void>;
}

/** Starts SeaweedFS as an S3 server on 127.0.0.1, with one empty bucket. */
export async function startSeaweed(): Promise<Seaweed> {
  const folder = mkdtempSync(join(tmpdir(), 'seaweed-'));
  const keys = { accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey };
  writeFileSync(
    join(folder, 's3.json'),
    JSON.stringify({ identities: [{ name: 'test', credentials: [keys], actions: ['Admin'] }] }),
  );
  const ports = await freePorts(8);
  const child = spawn(weed, ['server', ...flagsOf(ports)], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, TMPDIR: folder },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log = (log + chunk.toString()).slice(-4000)));
  const endpoint = `http://127.0.0.1:${ports[0]}`;
  const client = new S3Client({
    endpoint,
    credentials,
    region: 'us-east-1',
    forcePathStyle: true,
    defaultsMode: 'legacy',
  });
  const stop = async (): Promise<void> => {
    client.destroy();
    child.kill('SIGKILL');
    await exited;
    rmSync(folder, { recursive: true });
  };
  const abortSignal = AbortSignal.timeout(startMsMax);
  while ((await client.send(new CreateBucketCommand({ Bucket: bucket }), { abortSignal }).catch(() => null)) === null) {
    if (abortSignal.aborted || child.exitCode !== null) {
      await stop();
      throw new Error(`SeaweedFS did not start:\n${log}`);
    }
    await sleep(200);
  }
  const env = { AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID: keys.accessKey, AWS_SECRET_ACCESS_KEY: keys.secretKey };
  return { client, env, stop };
}

function flagsOf(ports: readonly number[]): readonly string[] {
  const listeners = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
  return [
    ...listeners.map((name, index) => `-${name}=${ports[index]}`),
    ...['-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-master.telemetry=false', '-master.peers=none'],
    ...['-dir=.', '-volume.max=32', '-volume.minFreeSpace=10MiB', '-filer.localSocket=filer.sock'],
    ...['-s3', '-s3.config=s3.json', '-s3.port.iceberg=0', '-s3.localSocket=s3.sock'],
  ];
}
