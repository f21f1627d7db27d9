import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import type { RequestListener, ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { ListMultipartUploadsCommand, ListObjectsV2Command, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { until } from '../../../../test/support/eventually.js';
import { nextEpoch } from '../../../../src/shared/rules/cluster-epoch.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { inJobs } from '../../../../test/support/in-jobs.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { RaftdbClient } from '../../../client/src/index.js';
import { openClusterWarning } from '../../src/auth-status.js';
import { backupName } from '../../src/backups/series.js';
import { newAgeKey } from '../support/age-keys.js';
import { backupOf } from '../support/backup-of.js';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Environment, Run } from '../../../../test/support/raftctl.js';
import { bucket, startSeaweed, weed } from '../../../../test/support/seaweed.js';
import type { Seaweed } from '../../../../test/support/seaweed.js';

/** Access to the storage that bypasses raftctl. */
interface Storage {
  readonly root: string;
  put(path: string, content: string | Buffer): Promise<unknown>;
  /** All files below a prefix, sorted. */
  names(prefix: string): Promise<readonly string[]>;
}

let cluster: ProcessCluster;
let client: RaftdbClient;
let clusterId: string;
let folder: string;
let env: Environment;
/** Larger than one part of an S3 upload. */
let whole: Buffer;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1);
  folder = mkdtempSync(join(tmpdir(), 'raftctl-backups-'));
  const { url } = cluster.node('node01');
  env = { RAFTDB_ENDPOINTS: url };
  client = new RaftdbClient(url);
  for (let index = 0; index < 9; index += 1) {
    await client.put(`large/${index}`, randomBytes(500_000).toString('hex'));
  }
  whole = await buffer((await client.backup()).bytes);
  clusterId = (await fetch(`${url}/backup`, { method: 'HEAD' })).headers.get('raftdb-cluster-id') ?? '';
});

afterAll(async () => {
  await client.close();
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

const raftctl = (args: readonly string[], more: Environment = {}): Promise<Run> =>
  endOf(startIn(folder, args, { ...env, ...more }));
const nameOf = (year: number): string => `raftdb-${year}-01-31T02-00-00.000Z.backup`;

function itStoresBackups(storage: Storage): void {
  const { root } = storage;

  it('checks the newest backup of a series', async () => {
    const check = (): Promise<Run> =>
      raftctl(['backups', `${root}/checked`, '--check', '--max-age', '1h', '-o', 'json']);
    const name = `checked/${backupName(new Date())}`;
    await storage.put(name, whole);
    const passed = await check();
    expect([passed.code, JSON.parse(passed.out)]).toMatchObject([0, [{ bytes: whole.length }]]);
    await storage.put(name, whole.subarray(0, -1));
    expect(await check()).toMatchObject({ code: 1, errors: expect.stringContaining('its end is missing') });
  });

  it('restores the latest backup or a named one, and once for one idempotency key', async () => {
    const series = `${root}/é +%41`;
    await storage.put(`é +%41/${nameOf(2020)}`, whole);
    await client.put('state', 'saved');
    expect(await raftctl(['backup', series])).toMatchObject({ code: 0, errors: '' });
    expect(await raftctl(['restore', `${series}/${nameOf(2020)}`, '--yes'])).toMatchObject({ code: 0 });
    expect(await client.get('state')).toBeUndefined();
    const latest = ['restore', `${series}/latest`, '--yes', '--idempotency-key', randomBytes(8).toString('hex')];
    expect(await raftctl(latest)).toMatchObject({ code: 0, errors: `${openClusterWarning}\n` });
    expect(await client.get('state')).toBe('saved');
    await client.put('state', 'later');
    expect(await raftctl(latest)).toMatchObject({ code: 0 });
    expect(await client.get('state')).toBe('later');
  });

  it('keeps a series encrypted and short with the public key, and restores it with the private one', async () => {
    const series = `${root}/encrypted/`;
    const { recipient, identityFile } = await newAgeKey(join(folder, 'identity'));
    for (const state of ['first', 'second']) {
      await client.put('state', state);
      expect(await raftctl(['backup', series, '--keep', '1', '--recipient', ...recipient])).toMatchObject({
        code: 0,
        errors: '',
      });
    }
    expect(await raftctl(['backup', series])).toMatchObject({
      code: 1,
      errors: expect.stringContaining('is encrypted'),
    });
    expect(await storage.names('encrypted/')).toEqual([expect.stringMatching(/\.backup$/)]);
    await client.delete('state');
    expect(await raftctl(['restore', series, '--yes'])).toMatchObject({ code: 2 });
    expect(await raftctl(['restore', series, '--yes', '--identity-file', identityFile])).toMatchObject({ code: 0 });
    expect(await client.get('state')).toBe('second');
  });

  it('never lets a reinstalled cluster evict or hide the backups of the lost one', async () => {
    const fresh = await ProcessCluster.start(1);
    const { url } = fresh.node('node01');
    const run = (...args: string[]): Promise<Run> => raftctl([...args, '--endpoints', url]);
    const backUp = (series: string): Promise<Run> => run('backup', `${root}/${series}/`, '--keep', '1');
    const refused = { code: 1, errors: expect.stringContaining('Restore it first') };
    const lost = [nameOf(2020), nameOf(2021)];
    try {
      await Promise.all(lost.map((name) => storage.put(`lost/${name}`, whole)));
      expect(await backUp('lost')).toMatchObject(refused);
      await fetch(`${url}/lock/leader`, { method: 'POST', body: '{"ttl": "1h"}' });
      expect(await backUp('lost')).toMatchObject(refused);
      expect(await run('backup', `${root}/lost/${nameOf(2021)}`)).toMatchObject(refused);
      expect(await storage.names('lost/')).toEqual(lost);
      expect([await backUp('unused'), await backUp('unused')]).toMatchObject([{ code: 0 }, { code: 0 }]);
      expect(await storage.names('unused/')).toHaveLength(1);

      await fetch(`${url}/key/early`, { method: 'PUT', body: '1' });
      const kept = { code: 0, errors: expect.stringContaining('Kept 2 backups of other clusters') };
      expect([await backUp('lost'), await backUp('lost')]).toMatchObject([kept, kept]);
      expect(await storage.names('lost/')).toEqual([...lost, expect.any(String)]);
    } finally {
      await fresh.destroy();
    }
  });

  it('keeps the last backup with data of a cluster whose keys were deleted', async () => {
    await storage.put(`emptied/${nameOf(2020)}`, whole);
    await storage.put(`emptied/${nameOf(2021)}`, whole);
    const empty = await backupOf(clusterId, [], 1000);
    await storage.put(`emptied/${nameOf(2022)}`, empty);
    await withServer(
      (_request, response) => response.end(empty),
      async (endpoint) => {
        expect(await raftctl(['backup', `${root}/emptied`, '--keep', '1', '--endpoints', endpoint])).toMatchObject({
          code: 0,
          errors: expect.stringContaining(`Kept ${nameOf(2021)}`),
        });
      },
    );
    expect(await storage.names('emptied/')).toEqual([nameOf(2021), expect.not.stringContaining('2022-01-31')]);
  });

  it('evicts the backups of another epoch, but none that it cannot read', async () => {
    await storage.put(`epochs/${nameOf(2020)}`, 'encrypted in place');
    await storage.put(`epochs/${nameOf(2021)}`, await backupOf(nextEpoch(clusterId, '0123abcd'), ['key']));
    const { out, errors } = await raftctl(['backup', `${root}/epochs`, '--keep', '1', '-o', 'json']);
    expect(JSON.parse(out)).toMatchObject({ deleted: [nameOf(2021)] });
    expect(errors).toContain(`${nameOf(2020)}: the backup cannot be used`);
  });

  it('keeps a whole backup when two runs apply retention at once', async () => {
    await storage.put(`twice/${nameOf(2020)}`, whole);
    const runs = await Promise.all([1, 2].map(() => raftctl(['backup', `${root}/twice`, '--keep', '1'])));
    expect(runs).toMatchObject([{ code: 0 }, { code: 0 }]);
    expect(await storage.names('twice/')).not.toContain(nameOf(2020));
    expect(await raftctl(['restore', `${root}/twice/latest`, '--yes'])).toMatchObject({ code: 0 });
  });

  it('applies retention to more than 1,000 backups, and to nothing else', async () => {
    const foreign = [
      'notes',
      'raftdb-1-manual.backup',
      `${nameOf(1000)}.gpg`,
      `raftdb-0/${nameOf(1000)}`,
      nameOf(9999),
    ];
    const old = Array.from({ length: 1010 }, (_, index) => nameOf(1000 + index));
    const small = await backupOf(clusterId, ['key']);
    await inJobs([...foreign, ...old], 16, (name) => storage.put(`kept/${name}`, small));
    await storage.put(`kept-too/${nameOf(1000)}`, small);
    expect(JSON.parse((await raftctl(['backups', `${root}/kept`, '-o', 'json'])).out)).toHaveLength(1011);
    const { out } = await raftctl(['backup', `${root}/kept`, '--keep', '2', '-o', 'json']);
    const written = (JSON.parse(out) as { file: string }).file.split('/').at(-1);
    expect(await storage.names('kept/')).toEqual([...foreign, nameOf(2009), written].sort());
    expect(await storage.names('kept-too/')).toHaveLength(1);
  });

  it.each<[string, RequestListener]>([
    ['ends early', (_request, response) => response.end(whole.subarray(0, -1))],
    ['is the page of a proxy', (_request, response) => response.end('<html>Sign in</html>')],
    ['is cut off', (_request, response) => response.write(whole.subarray(0, -1), () => response.destroy())],
  ])('stores and evicts nothing if the download %s', async (_how, respond) => {
    await storage.put(`cut/${nameOf(2020)}`, await backupOf(clusterId, ['key']));
    await withServer(respond, async (endpoint) => {
      expect(await raftctl(['backup', `${root}/cut`, '--keep', '1', '--endpoints', endpoint])).toMatchObject({
        code: 1,
        out: '',
      });
    });
    expect(await storage.names('cut/')).toEqual([nameOf(2020)]);
  });

  it.each([
    ['SIGTERM', 143],
    ['SIGKILL', null],
  ] as const)('counts and evicts nothing after %s', async (signal, code) => {
    await storage.put(`${signal}/${nameOf(2020)}`, await backupOf(clusterId, ['key']));
    let interrupt = (): boolean => false;
    // More than socket buffers hold, so raftctl has stored a part when the write completes.
    const respond: RequestListener = (_request, response) => response.write(Buffer.alloc(2 ** 25), () => interrupt());
    await withServer(respond, async (endpoint) => {
      const child = startIn(folder, ['backup', `${root}/${signal}`, '--keep', '1', '--endpoints', endpoint], env);
      interrupt = () => child.kill(signal);
      expect(await endOf(child)).toMatchObject({ code });
    });
    expect(JSON.parse((await raftctl(['backups', `${root}/${signal}`, '-o', 'json'])).out)).toMatchObject([
      { name: nameOf(2020) },
    ]);
  });

  it('explains a missing or damaged backup', async () => {
    await storage.put('few/notes', 'x');
    const restore = (name: string): Promise<Run> => raftctl(['restore', `${root}/few/${name}`, '--yes']);
    expect(await restore('latest')).toMatchObject({ code: 3, errors: expect.stringContaining('no backup') });
    await storage.put(`few/${nameOf(2020)}`, whole.subarray(0, 1000));
    expect(await restore('other.backup')).toMatchObject({ code: 1, errors: expect.stringContaining(nameOf(2020)) });
    expect(await restore('latest')).toMatchObject({ code: 4, errors: expect.stringMatching(/nothing was changed/i) });
  });
}

describe('a directory', () => {
  const put = (path: string, content: string | Buffer): Promise<string> => {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
    return Promise.resolve(file);
  };
  const names = (prefix: string): Promise<string[]> => {
    const all = readdirSync(join(folder, prefix), { recursive: true, encoding: 'utf8' });
    return Promise.resolve(all.filter((name) => statSync(join(folder, prefix, name)).isFile()).sort());
  };
  itStoresBackups({ root: '.', put, names });

  it('loses abandoned drafts, but not one that is being written', async () => {
    const abandoned = await put(`drafts/${nameOf(2020)}.0123456789ab.new`, 'x');
    const active = await put(`drafts/${nameOf(2021)}.0123456789ab.new`, 'x');
    utimesSync(abandoned, 0, 0);
    await raftctl(['backup', 'drafts']);
    expect([abandoned, active].map(existsSync)).toEqual([false, true]);
  });

  it('loses the abandoned drafts of a single file, and of no other', async () => {
    const drafts = await Promise.all(['one', 'other'].map((name) => put(`single/${name}.0123456789ab.new`, 'x')));
    drafts.forEach((draft) => {
      utimesSync(draft, 0, 0);
    });
    await raftctl(['backup', 'single/one']);
    expect(drafts.map(existsSync)).toEqual([false, true]);
  });

  it.each([
    ['the later backup stays', [], 1],
    ['with --force, the last to finish wins', ['--force'], 0],
  ])('keeps a file whole when two runs overlap: %s', async (_name, flags, code) => {
    const file = join(folder, 'overlap/f');
    let expected = whole;
    await client.put('later', 1);
    await client.delete('later');
    const paused = new Deferred<ServerResponse>();
    const respond: RequestListener = (_request, response) => {
      response.write(whole.subarray(0, -100));
      paused.resolve(response);
    };
    await withServer(respond, async (endpoint) => {
      rmSync(file, { force: true });
      mkdirSync(join(folder, 'overlap'), { recursive: true });
      const slow = raftctl(['backup', 'overlap/f', '--endpoints', endpoint, '--timeout', '5m', ...flags]);
      const response = await paused.promise;
      await until(async () => (await names('overlap')).length > 0, 'a draft');
      expect(await raftctl(['backup', 'overlap/f'])).toMatchObject({ code: 0 });
      expected = code === 0 ? whole : readFileSync(file);
      response.end(whole.subarray(-100));
      expect(await slow).toMatchObject({ code });
    });
    expect([readFileSync(file).equals(expected), await names('overlap')]).toEqual([true, ['f']]);
  });

  it('says how to restore what comes from standard input', async () => {
    expect(await raftctl(['restore', '-', '--yes'])).toMatchObject({
      code: 2,
      errors: expect.stringContaining('Save it to a file'),
    });
  });

  it.each(['one.backup --keep 1', 'series/ --keep 0', 'gs://bucket/prefix'])('refuses backup %s', async (args) => {
    expect(await raftctl(['backup', ...args.split(' ')])).toMatchObject({ code: 2 });
  });
});

describeIf(hasProgram(weed, ['version']))('S3', () => {
  let s3: Seaweed;
  beforeAll(async () => {
    s3 = await startSeaweed();
    env = { ...env, ...s3.env };
  });
  afterAll(() => s3.stop());

  itStoresBackups({
    root: `s3://${bucket}`,
    put: (Key, Body) => s3.client.send(new PutObjectCommand({ Bucket: bucket, Key, Body })),
    names: async (Prefix) => {
      const { Contents = [] } = await s3.client.send(new ListObjectsV2Command({ Bucket: bucket, Prefix }));
      return Contents.map(({ Key = '' }) => Key.slice(Prefix.length)).sort();
    },
  });

  it('leaves no incomplete upload unless raftctl was killed', async () => {
    const { Uploads = [] } = await s3.client.send(new ListMultipartUploadsCommand({ Bucket: bucket }));
    expect(Uploads.filter(({ Key = '' }) => !Key.startsWith('SIGKILL/'))).toEqual([]);
  });

  it.each<[Environment, RegExp]>([
    [{ AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '' }, /No S3 credentials.*AWS_ACCESS_KEY_ID/],
    [{ AWS_SECRET_ACCESS_KEY: 'wrong' }, /403 SignatureDoesNotMatch.*credentials/],
  ])('names the cause and the remedy with %j', async (more, message) => {
    expect(await raftctl(['backup', `s3://${bucket}/denied`], more)).toMatchObject({
      code: 1,
      errors: expect.stringMatching(message),
    });
  });

  it('blames the storage, not the node, for a download that breaks off', async () => {
    const respond: RequestListener = ({ method }, response) => {
      response.setHeader('content-length', whole.length);
      return method === 'HEAD' ? response.end() : response.write(whole.subarray(0, 100_000), () => response.destroy());
    };
    await withServer(respond, async (endpoint) => {
      const run = await raftctl(['restore', `s3://${bucket}/a.backup`, '--yes', '--s3-endpoint', `http://${endpoint}`]);
      expect(run).toMatchObject({
        code: 1,
        errors: expect.stringMatching(/Cannot read s3:.*connection to the S3 server broke off.*Nothing was changed/s),
      });
    });
  });
});
