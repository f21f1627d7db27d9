import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { holdsData, logFile } from '../../../../src/platform/config/values/data-directory.js';
import * as storage from '../../../../src/storage/sqlite/data-files.js';
import { acceptedOf, loaded, refusalOf } from '../../../support/config/loaded.js';

const formerFolder = process.cwd();
let folder: string;

/** Relative words name folders in it, as they do for whoever types them. */
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'raftdb-directory-')));
  process.chdir(folder);
});

afterEach(() => {
  process.chdir(formerFolder);
  rmSync(folder, { recursive: true, force: true });
});

/** As a node leaves its data, for what settings look at. */
function keepData(path: string): void {
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, logFile), 'data');
}

it('data are known by the file that the storage writes', () => {
  expect(logFile).toBe(storage.logFile);
});

describe('a word behind a flag that can stand alone', () => {
  const env = { RAFTDB_JOIN: 'a:1' };

  it.each([
    [['-learner', 'false', 'd'], false],
    [['--learner', 'true', 'd'], true],
    [['d', '-learner', 'false'], false],
    [['-learner', 'd'], true],
  ])('is its value where it can be: %j', (args, learner) => {
    expect(acceptedOf(args, env).settings).toMatchObject({ learner, dataDir: join(folder, 'd') });
  });

  it('is held to small letters as behind an equals sign', () => {
    expect(refusalOf(['-learner', 'False', 'd'], env)).toBe(refusalOf(['-learner=False', 'd'], env));
  });

  it('leaves the data directory to the variable', () => {
    const { settings } = acceptedOf(['-replace', 'false'], { ...env, RAFTDB_DATA_DIR: 'd' });
    expect(settings).toMatchObject({ replace: false, dataDir: join(folder, 'd') });
  });

  it.each(['yes', 'no', 'off', 'ON'])('is refused as %s, which is no folder either', (word) => {
    expect(refusalOf(['-replace', word], { ...env, RAFTDB_DATA_DIR: 'd' })).toContain('--replace takes true or false');
  });

  it('may be a folder called 1 where no other one is given', () => {
    expect(acceptedOf(['-learner', '1'], env).settings).toMatchObject({ learner: true, dataDir: join(folder, '1') });
    expect(refusalOf(['-learner', '1'], { ...env, RAFTDB_DATA_DIR: 'd' })).toContain('--learner takes true or false');
  });

  it('does not leave the data behind that were stored when it was read as a folder', () => {
    keepData('false');
    keepData('d');
    const words = ['-replace', 'false', 'd'];
    expect(refusalOf(words, env)).toContain(`there are data in ${folder}/false and in ${folder}/d`);
    expect(acceptedOf(['-replace=false', './false'], env).settings.dataDir).toBe(join(folder, 'false'));
  });
});

describe('a word that is left over', () => {
  it.each([
    ['status', 'GET /status'],
    ['restore', 'restore comes first'],
    ['\u2013learner', 'write --learner'],
    ['\u2014id', 'write --id'],
    ['true', 'directly after its flag'],
    ['b:2', 'separate several addresses with commas'],
    ['id=n1', 'write --id='],
    ['postgres://u:geheim@h/db', 'RAFTDB_POSTGRES_URL'],
  ])('is no data directory as %s', (word, advice) => {
    for (const args of [[word], ['-id', 'n1', word]]) {
      const refusal = refusalOf(args, { RAFTDB_DATA_DIR: 'd' });
      expect(refusal).toContain(advice);
      expect(refusal).not.toContain('geheim');
    }
  });

  it('is a command of other programs in the first place alone', () => {
    expect(refusalOf(['run', '-id', 'n1'])).toContain('without a command');
    expect(acceptedOf(['-id', 'n1', 'run']).settings.dataDir).toBe(join(folder, 'run'));
  });

  it('names a folder by ./, and goes on naming one that holds data', () => {
    expect(acceptedOf(['./status'])).toMatchObject({ settings: { dataDir: join(folder, 'status') }, notes: [] });
    keepData('status');
    expect(acceptedOf(['status'])).toMatchObject({
      settings: { dataDir: join(folder, 'status') },
      notes: [{ level: 'warn', text: expect.stringContaining('status is the data directory') }],
    });
  });

  it('asks for help or the version as the flag does', () => {
    expect(loaded(['help'])).toEqual({ answer: 'help' });
    expect(loaded(['version'])).toEqual({ answer: 'version' });
    for (const args of [['--help', 'all'], ['-h', 'all'], ['--help=all'], ['help', 'all']]) {
      expect(loaded(args)).toEqual({ answer: 'helpAll' });
    }
    expect(loaded(['all', '--help'])).toEqual({ answer: 'help' });
    keepData('version');
    expect(acceptedOf(['version']).settings.dataDir).toBe(join(folder, 'version'));
  });

  it('is shown beside the other one where there are two', () => {
    expect(refusalOf(['/my', 'data'])).toContain('given twice, as "/my" and "data"');
  });
});

describe('a data directory that is spelled as nobody means it', () => {
  const spellings = [`d\r`, `d\n`, '"d"', `'d'`, ' d', 'd ', 'd\r/', 'd # data'];

  it.each(spellings)('is refused as %j, and none is made', (text) => {
    for (const [args, env] of [[[text], {}] as const, [[], { RAFTDB_DATA_DIR: text }] as const]) {
      expect(refusalOf(args, env)).toMatch(/ takes the path of a folder, not .*; it has .*: write d\/?$/);
    }
    expect(existsSync(text)).toBe(false);
  });

  it.each(['$HOME/d', '/d/$(POD_NAME)', '/d/${NAME}', '~somebody/d', 'file:///d', '%APPDATA%/d'])(
    'is refused as %s, unless there is such a folder',
    (text) => {
      expect(refusalOf([], { RAFTDB_DATA_DIR: text })).toContain('write the whole path');
    },
  );

  it('goes on in a folder that is there under a name with a sign of the shell', () => {
    mkdirSync('$x');
    expect(acceptedOf(['$x']).settings.dataDir).toBe(join(folder, '$x'));
  });

  it.each(['d\r', '"d"', ' d', 'd '])('holds data as %j: the refusal says how to keep them', (text) => {
    keepData(text);
    const refusal = refusalOf([text]);
    const command = /: keep them with (mv .*)$/.exec(refusal)?.[1] ?? '';
    execFileSync('bash', ['-c', command]);
    expect(holdsData('d')).toBe(true);
    expect(acceptedOf(['d']).settings.dataDir).toBe(join(folder, 'd'));
  });

  it.each(['d\r', '"d"', ' d', 'd ', 'd/\r', 'false', ' '])(
    'does not leave data in %j behind once it is mended',
    (text) => {
      keepData(text);
      mkdirSync('d', { recursive: true });
      expect(refusalOf(['d'])).toContain(`the data directory is ${folder}/d`);
      keepData('d');
      expect(acceptedOf(['d']).settings.dataDir).toBe(join(folder, 'd'));
    },
  );

  it('is nothing to a node that keeps its data in Postgres', () => {
    const env = { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: 'postgres://db.test/app', RAFTDB_DATA_DIR: '"d"' };
    expect(acceptedOf([], env).settings.storage).toBe('postgres');
  });
});

describe('the last argument', () => {
  it('wins over the variable, and the log says so', () => {
    const { settings, notes } = acceptedOf(['d'], { RAFTDB_DATA_DIR: 'other' });
    expect(settings.dataDir).toBe(join(folder, 'd'));
    expect(notes).toEqual([{ level: 'info', text: expect.stringContaining('RAFTDB_DATA_DIR is not used') }]);
    expect(acceptedOf(['d'], { RAFTDB_DATA_DIR: './d/' }).notes).toEqual([]);
  });

  it('is warned of where the data lie in the folder of the variable', () => {
    keepData('other');
    expect(acceptedOf(['d'], { RAFTDB_DATA_DIR: 'other' }).notes).toMatchObject([{ level: 'warn' }]);
  });
});
