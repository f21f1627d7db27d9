import { describe, expect, it } from '@jest/globals';
import { QueryFailedError, QueryRunnerAlreadyReleasedError, TypeORMError } from 'typeorm';
import { InvariantViolation } from '../../shared/lib/assert.js';
import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { StorageError } from '../errors/storage.errors.js';
import { toPostgresError } from './postgres-error.js';

const withCode = (code: string) => Object.assign(new Error(`what ${code}\nmeans`), { code });

describe('an error of the Postgres server', () => {
  it.each([
    ['57P01', 'DISCONNECTED', true],
    ['08006', 'DISCONNECTED', true],
    ['25006', 'DISCONNECTED', true],
    ['53100', 'FULL', true],
    ['55P03', 'LOCKED', true],
    ['58030', 'IO', true],
    ['XX000', 'IO', true],
    ['P0001', 'IO', true],
    ['28P01', 'UNUSABLE', false],
    ['3D000', 'UNUSABLE', false],
    ['42501', 'UNUSABLE', false],
    ['XX001', 'CORRUPT', false],
    ['23505', 'CORRUPT', false],
    ['42P01', 'CORRUPT', false],
    ['42703', 'CORRUPT', false],
  ])('%s is %s; an outage: %s', (nativeCode, code, isOutage) => {
    const cause = Object.assign(withCode(nativeCode), { name: 'error' });
    const error = toPostgresError(new QueryFailedError('SELECT 1', [], cause));

    expect(error).toMatchObject({ name: 'StorageError', code, isOutage });
    expect(error.message).toContain(`what ${nativeCode} means`);
    expect(toPostgresError(cause)).toMatchObject({ code, cause });
  });

  it.each('08P01 25P03 25P04 40001 40P01 53000 53200 53300 53400 55000 57000 57P02 57P03 57P04 57P05'.split(' '))(
    'is an outage if Postgres ends or refuses a session with %s, in any language',
    (code) => {
      const cause = Object.assign(withCode(code), { severity: 'ВАЖНО' });

      expect(toPostgresError(cause)).toMatchObject({ code: 'DISCONNECTED', isOutage: true });
    },
  );

  it.each([
    ['XX000', 'FATAL', 'DISCONNECTED'],
    ['58030', 'PANIC', 'DISCONNECTED'],
    ['XX000', 'ERROR', 'IO'],
    ['55000', 'FATAL', 'DISCONNECTED'],
    ['55000', 'ERROR', 'IO'],
    ['28P01', 'FATAL', 'UNUSABLE'],
    ['53100', 'PANIC', 'FULL'],
  ])('%s with the severity %s is %s', (nativeCode, severity, code) => {
    expect(toPostgresError(Object.assign(withCode(nativeCode), { severity }))).toMatchObject({ code });
  });
});

describe('an error of the connection', () => {
  it.each([
    ...['Connection terminated unexpectedly', 'Query read timeout', 'timeout expired', 'a new text of the driver'].map(
      (words) => new Error(words),
    ),
    ...'ECONNREFUSED ENOENT EACCES EPERM EPIPE EADDRNOTAVAIL EHOSTDOWN ENOSPC ERR_SSL_BAD_RECORD_MAC'
      .split(' ')
      .map(withCode),
    new QueryRunnerAlreadyReleasedError(),
  ])('is an outage: $message', (cause) => {
    expect(toPostgresError(cause)).toMatchObject({ code: 'DISCONNECTED', isOutage: true });
  });

  it('says that the server cannot be reached only if that is known', () => {
    expect(toPostgresError(withCode('25006')).message).toMatch(/^the Postgres server is unavailable/);
    expect(toPostgresError(new Error('Query read timeout')).message).toContain('its synchronous standby');
  });

  it('names the error at each address of a host', () => {
    const cause = new AggregateError([withCode('EADDRNOTAVAIL'), withCode('ECONNREFUSED')]);

    expect(toPostgresError(Object.assign(cause, { code: 'EADDRNOTAVAIL' }))).toMatchObject({
      isOutage: true,
      message: 'the Postgres server cannot be reached (what EADDRNOTAVAIL means, what ECONNREFUSED means)',
    });
  });

  it.each([
    [withCode('DEPTH_ZERO_SELF_SIGNED_CERT'), 'sslrootcert'],
    [withCode('SELF_SIGNED_CERT_IN_CHAIN'), 'sslrootcert'],
    [withCode('UNABLE_TO_VERIFY_LEAF_SIGNATURE'), 'sslrootcert'],
    [withCode('CERT_HAS_EXPIRED'), 'check the certificates'],
    [withCode('ERR_TLS_CERT_ALTNAME_INVALID'), 'the host'],
    [withCode('ERR_SSL_TLSV1_ALERT_UNKNOWN_CA'), 'check the certificates'],
    [new Error('The server does not support SSL connections'), 'sslmode'],
    [new Error('SASL: SCRAM-SERVER-FIRST-MESSAGE: client password must be a string'), 'the role'],
  ])('is a refusal with its remedy: %s', (cause, remedy) => {
    const message = expect.stringContaining(remedy);

    expect(toPostgresError(cause)).toMatchObject({ code: 'UNUSABLE', isOutage: false, message });
  });
});

describe('an error of this program', () => {
  it.each<[Error, string]>([
    [new TypeError('not a function'), 'IO'],
    [new RangeError('too long'), 'IO'],
    [new TypeORMError('no such property'), 'IO'],
    [new MalformedBytesError('odd'), 'CORRUPT'],
  ])('is no outage: %s', (cause, code) => {
    expect(toPostgresError(cause)).toMatchObject({ code, isOutage: false });
  });

  it.each([new StorageError('LOCKED', 'taken over'), new InvariantViolation('a gap')])(
    'stays as it is: %s',
    (error) => {
      expect(toPostgresError(error)).toBe(error);
    },
  );
});
