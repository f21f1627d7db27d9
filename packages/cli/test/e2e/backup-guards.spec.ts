import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { nextEpoch } from '../../../../src/shared/rules/cluster-epoch.js';
import { revisionBump } from '../../../../src/shared/rules/revision-bump.js';
import { backupOf } from '../support/backup-of.js';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

type Kind =
  | 'data'
  | 'advanced'
  | 'restoredLater'
  | 'emptied'
  | 'recovered'
  | 'otherEmpty'
  | 'reinstalled'
  | 'restored'
  | 'newer'
  | 'text'
  | 'nothing';

let backups: Readonly<Record<Kind, Buffer>>;
let folder: string;

beforeAll(async () => {
  const data = await backupOf('first', ['a', 'b']);
  backups = {
    data,
    advanced: await backupOf(nextEpoch('first', '0123abcd'), ['a', 'b', 'c'], 5),
    restoredLater: await backupOf('second', ['a', 'b', 'c'], revisionBump + 5),
    emptied: await backupOf('first', []),
    recovered: await backupOf(nextEpoch('first', '0123abcd'), ['c']),
    otherEmpty: await backupOf('second', []),
    reinstalled: await backupOf('second', ['c']),
    restored: await backupOf('second', ['a', 'b'], revisionBump),
    newer: Buffer.from(data).fill(9, 7, 8),
    text: Buffer.from('notes'),
    nothing: Buffer.alloc(0),
  };
});

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftctl-guards-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** One mock server is both the node and S3. */
async function raftctl(args: readonly string[], respond: RequestListener): Promise<Run | undefined> {
  let run: Run | undefined;
  await withServer(respond, async (endpoint) => {
    const env = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret', AWS_ENDPOINT_URL: `http://${endpoint}` };
    run = await endOf(startIn(folder, [...args, '--endpoints', endpoint], env));
  });
  return run;
}

describe('a backup to one file', () => {
  async function replace(old: Kind, next: Kind, ...flags: string[]): Promise<readonly [Run | undefined, Buffer]> {
    writeFileSync(join(folder, 'f'), backups[old]);
    const run = await raftctl(['backup', 'f', ...flags], (_request, response) => response.end(backups[next]));
    return [run, readFileSync(join(folder, 'f'))];
  }

  it.each<[Kind, Kind, RegExp]>([
    ['data', 'emptied', /no permanent keys, but f has data.*--force/],
    ['advanced', 'data', /f has revision 7, but the new backup has only 2.*--force/],
    ['advanced', 'recovered', /f has revision 7/],
    ['data', 'reinstalled', /f has data of another cluster.*--force/],
    ['newer', 'otherEmpty', /f may have data.*format 9.*--force/],
    ['newer', 'reinstalled', /f may have data.*format 9.*--force/],
  ])('does not replace "%s" with "%s"', async (old, next, message) => {
    expect(await replace(old, next)).toEqual([
      { code: 1, out: '', errors: expect.stringMatching(message) },
      backups[old],
    ]);
  });

  it.each<[Kind, Kind]>([
    ['data', 'recovered'],
    ['data', 'restored'],
    ['emptied', 'otherEmpty'],
    ['data', 'advanced'],
    ['text', 'emptied'],
    ['nothing', 'emptied'],
  ])('replaces "%s" with "%s"', async (old, next) => {
    expect(await replace(old, next)).toEqual([expect.objectContaining({ code: 0 }), backups[next]]);
  });

  it('replaces anything with --force', async () => {
    expect(await replace('data', 'emptied', '--force')).toEqual([
      expect.objectContaining({ code: 0 }),
      backups.emptied,
    ]);
  });
});

describe('a backup to one object', () => {
  it.each<[Kind, number, boolean, RegExp]>([
    ['otherEmpty', 403, false, /may have data.*s3:GetObject.*--force/],
    ['otherEmpty', 503, false, /may have data.*503/],
    ['reinstalled', 503, false, /may have data.*503/],
    ['otherEmpty', 404, true, /^$/],
    ['reinstalled', 403, true, /^$/],
  ])('of "%s", if reading the object gives %i, is stored: %s', async (next, status, isStored, message) => {
    let isCompleted = false;
    const run = await raftctl(['backup', 's3://bucket/a.backup'], ({ method, url = '' }, response) => {
      isCompleted ||= method === 'POST' && url.includes('uploadId');
      if (!url.startsWith('/bucket')) {
        response.end(backups[next]);
      } else if (method === 'HEAD' || method === 'GET') {
        response.writeHead(status).end();
      } else {
        response.setHeader('etag', '"part"').end('<Result><UploadId>1</UploadId></Result>');
      }
    });
    expect([run, isCompleted]).toMatchObject([
      { code: isStored ? 0 : 1, errors: expect.stringMatching(message) },
      isStored,
    ]);
  });
});

it('--keep leaves the last whole backup with data, although a later one begins well', async () => {
  const names = [2020, 2021, 2022].map((year) => `raftdb-${year}-01-31T02-00-00.000Z.backup`);
  for (const name of names) {
    writeFileSync(join(folder, name), name === names[2] ? backups.data.subarray(0, -1) : backups.data);
  }
  const run = await raftctl(['backup', './', '--keep', '2'], (_request, response) => response.end(backups.emptied));
  expect(run).toMatchObject({ code: 0, errors: expect.stringContaining(`${names[2]}: the backup cannot be used`) });
  expect(readdirSync(folder).filter((name) => names.includes(name))).toEqual(names.slice(1));
});

it.each<[Kind, string]>([
  ['data', 'it has a higher revision than the new backup'],
  ['emptied', 'the later backups have no permanent keys'],
])('--keep leaves a backup with writes that "%s" lacks, and gives one reason', async (next, reason) => {
  const name = 'raftdb-2020-01-31T02-00-00.000Z.backup';
  writeFileSync(join(folder, name), backups.advanced);
  const run = await raftctl(['backup', './', '--keep', '1'], (_request, response) => response.end(backups[next]));
  expect(run).toMatchObject({ code: 0, errors: `Kept ${name}: ${reason}.\n` });
  expect(readdirSync(folder)).toContain(name);
});

describe('a restore from a series', () => {
  const nameOf = (index: number): string => `raftdb-${2020 + index}-01-31T02-00-00.000Z.backup`;

  async function restore(series: readonly Kind[], name = 'latest'): Promise<readonly [Run | undefined, Buffer[]]> {
    mkdirSync(join(folder, 'series'));
    for (const [index, kind] of series.entries()) {
      writeFileSync(join(folder, 'series', nameOf(index)), backups[kind]);
    }
    const received: Buffer[] = [];
    const run = await raftctl(['restore', `series/${name}`, '--yes'], (request, response) => {
      void buffer(request).then((body) => {
        if (request.headers['raftdb-expiry'] === '0') {
          response.writeHead(409).end('{"code":"EXPIRY_REJECTED","logTimeMs":0,"scope":"c","retentionMs":600000}');
          return;
        }
        received.push(...(request.method === 'POST' ? [body] : []));
        response.setHeader('content-type', 'application/json').end('{"keys":1,"revision":1,"leftOut":0}');
      });
    });
    return [run, received];
  }

  it.each<[Kind[]]>([
    [['data', 'emptied']],
    [['data', 'otherEmpty', 'otherEmpty']],
    [['data', 'reinstalled', 'reinstalled']],
    [['newer', 'emptied']],
    [['advanced', 'data', 'data']],
    [['restoredLater', 'restored']],
  ])('refuses the latest of %j and names the candidates', async (series) => {
    const errors = expect.stringMatching(new RegExp(`${nameOf(series.length - 1)}.*${nameOf(0)}`, 's'));
    expect(await restore(series)).toEqual([{ code: 4, out: '', errors }, []]);
  });

  it.each<[Kind, Kind]>([
    ['data', 'recovered'],
    ['data', 'restored'],
    ['emptied', 'otherEmpty'],
    ['emptied', 'reinstalled'],
  ])('after "%s", takes "%s" as the latest', async (older, latest) => {
    expect(await restore([older, latest])).toEqual([expect.objectContaining({ code: 0 }), [backups[latest]]]);
  });

  it.each<Kind>(['data', 'restored'])('warns if it cannot compare "%s" with an older backup', async (latest) => {
    expect(await restore(['newer', latest])).toEqual([
      expect.objectContaining({ code: 0, errors: expect.stringContaining(nameOf(0)) }),
      [backups[latest]],
    ]);
  });

  it.each<Kind>(['data', 'restored'])(
    'refuses "%s" if the storage fails to deliver an older backup',
    async (latest) => {
      const objects = [0, 1].map((index) => `<Contents><Key>series/${nameOf(index)}</Key><Size>1</Size></Contents>`);
      const run = await raftctl(['restore', 's3://bucket/series', '--yes'], ({ url = '' }, response) => {
        if (url.includes('list-type')) {
          response.end(`<ListBucketResult>${objects.join('')}</ListBucketResult>`);
        } else if (url.includes(nameOf(1))) {
          response.setHeader('content-length', backups[latest].length).end(backups[latest]);
        } else {
          response.writeHead(500).end();
        }
      });
      const errors = expect.stringMatching(new RegExp(`cannot be compared.*${nameOf(0)} .cannot be checked`, 's'));
      expect(run).toEqual({ code: 4, out: '', errors });
    },
  );

  it('takes an empty backup by its name', async () => {
    expect(await restore(['data', 'emptied'], nameOf(1))).toEqual([
      expect.objectContaining({ code: 0 }),
      [backups.emptied],
    ]);
  });
});
