import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { QueryFailedError } from 'typeorm';
import { InvariantViolation } from '../../shared/lib/assert.js';
import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { toStorageError } from './classify-error.js';
import { StorageError } from './storage.errors.js';

const withCode = (code: string) => Object.assign(new Error(`what ${code}\nmeans`), { code });

describe('an error of SQLite or the file system', () => {
  it.each([
    ['SQLITE_FULL', 'FULL', true],
    ['ENOSPC', 'FULL', true],
    ['EDQUOT', 'FULL', true],
    [getSystemErrorName(-constants.errno.EDQUOT), 'FULL', true],
    ['SQLITE_BUSY_RECOVERY', 'LOCKED', false],
    ['SQLITE_CORRUPT_INDEX', 'CORRUPT', false],
    ['SQLITE_NOTADB', 'CORRUPT', false],
    ['SQLITE_READONLY_DBMOVED', 'UNUSABLE', false],
    ['SQLITE_CANTOPEN', 'UNUSABLE', false],
    ['EACCES', 'UNUSABLE', false],
    ['SQLITE_IOERR_FSYNC', 'IO', false],
    ['EIO', 'IO', false],
    ['SOMETHING_NEW', 'IO', false],
    ['ETIMEDOUT', 'IO', false],
  ])('%s is %s', (nativeCode, code, isOutage) => {
    const cause = withCode(nativeCode);
    const error = toStorageError(new QueryFailedError('SELECT 1', [], cause));

    expect(error).toMatchObject({ name: 'StorageError', code, isOutage });
    expect(error.message).toContain(`what ${nativeCode}`);
    expect(error.message).not.toContain('\n');
    expect(toStorageError(cause)).toMatchObject({ code, cause });
  });

  it('names the disk where that failed, and otherwise nothing but its own cause', () => {
    const messageOf = (code: string) => toStorageError(withCode(code)).message;

    expect([messageOf('SQLITE_IOERR_READ'), messageOf('EIO')].every((text) => text.includes('check the disk'))).toBe(
      true,
    );
    for (const code of ['SQLITE_NOMEM', 'EMFILE', 'ERR_INVALID_ARG_TYPE', '']) {
      expect(messageOf(code)).toContain(`what ${code}`);
      expect(messageOf(code)).not.toContain('disk');
    }
  });

  it('stays what it is when it is coded already, or a broken invariant', () => {
    const coded = new StorageError('FOREIGN', 'of another');
    const broken = new InvariantViolation('a gap');

    expect(toStorageError(coded)).toBe(coded);
    expect(toStorageError(broken)).toBe(broken);
  });

  it.each([
    'no such table: hard_state',
    'no such column: LogBatchEntity.checksum',
    'table x has no column named y',
    'unsupported file format',
  ])('is damage where the database says "%s"', (words) => {
    const cause = Object.assign(new Error(words), { code: 'SQLITE_ERROR' });
    expect(toStorageError(cause)).toMatchObject({ code: 'CORRUPT' });
  });

  it('is damage where bytes cannot be read, a failed disk where nothing is known', () => {
    expect(toStorageError(new MalformedBytesError('odd'))).toMatchObject({ code: 'CORRUPT' });
    expect(toStorageError('odd')).toMatchObject({ code: 'IO' });
  });
});
