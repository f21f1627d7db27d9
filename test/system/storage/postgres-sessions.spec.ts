import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import pg from 'pg';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { standardPostgresUrl } from '../../../src/platform/config/values/postgres-url.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { PostgresFixture, sessionsOf } from '../../support/storage/postgres-fixture.js';
import { append, chunksAt, entry, hardState, places, takeSnapshot } from '../../support/storage/samples.js';

/** A server takes its time to start. */
/** Hundredths of a second, the unit of /proc/net/tcp. */
const keepAliveWithin = 30 * 100;

let server: PostgresServer;
let fixture: PostgresFixture;

/** A server with these settings, and a node that is reached as `url` says. */
async function startServer(settings: readonly string[], url = (own: URL): string => own.href): Promise<void> {
  server = await PostgresServer.start({ settings });
  fixture = new PostgresFixture(server, { url: url(new URL(server.url)) });
}

afterEach(async () => {
  await fixture.remove();
  await server.stop();
});

/** When the system asks the other end of each connection to a port whether it is there, as long as nothing is said. */
function keepAliveTimers(port: number): readonly number[] {
  const [, ...rows] = readFileSync('/proc/net/tcp', 'utf8').trim().split('\n');
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return rows
    .map((row) => row.trim().split(/\s+/))
    .filter(([, , remote = '', , , timer = '']) => remote.endsWith(suffix) && timer.startsWith('02:'))
    .map(([, , , , , timer = '']) => Number.parseInt(timer.slice('02:'.length), 16));
}

describeWithPostgres('the sessions of a node', () => {
  it('outlive a quiet time, however soon the server ends those of others', async () => {
    await startServer(['idle_session_timeout=300']);
    const { log } = fixture.start();
    await log.open('n1');
    const other = new pg.Client({ connectionString: server.url });
    other.on('error', () => undefined);
    const ended = new Promise<void>((resolve) => {
      other.once('end', resolve);
    });
    await other.connect();
    await ended;

    await log.write(append([entry(1)], hardState(1)));

    expect(keepAliveTimers(Number(new URL(server.url).port)).filter((timer) => timer <= keepAliveWithin)).toHaveLength(
      2,
    );
  });

  it.each([
    { settings: [], expected: [3, 30, 10, 60_000] },
    { settings: ['tcp_keepalives_idle=600', 'tcp_user_timeout=1h'], expected: [3, 30, 10, 60_000] },
    { settings: ['tcp_keepalives_idle=5', 'tcp_keepalives_count=2'], expected: [2, 5, 10, 25_000] },
  ])('end after at most a minute of silence on a server with $settings', async ({ settings, expected }) => {
    await startServer(settings);
    const { log, snapshots } = await sessionsOf(fixture.options)();

    for (const session of [log, snapshots]) {
      const { rows } = await session.connection.query<{ readonly setting: string }>(
        "SELECT setting FROM pg_settings WHERE starts_with(name, 'tcp_') ORDER BY name",
      );
      await session.close();
      expect(rows.map(({ setting }) => Number(setting))).toEqual(expected);
    }
  });

  it.each([
    { settings: [], method: 'lz4' },
    { settings: ['default_toast_compression=pglz'], method: 'pglz' },
  ])('compress with $method on a server with $settings', async ({ settings, method }) => {
    await startServer(settings);
    const { log, snapshots } = fixture.start();
    await log.open('n1');
    await log.write(append([{ ...entry(1), data: new Uint8Array(100_000) }], hardState(1)));
    await takeSnapshot(snapshots, 1, { chunks: chunksAt(1, 1, 100_000) });

    expect(
      await server.query(
        'SELECT pg_column_compression(payload) AS log, pg_column_compression(data) AS snapshot ' +
          `FROM ${fixture.schema}.log_batch, ${fixture.schema}.snapshot_chunk`,
      ),
    ).toEqual([{ log: method, snapshot: method }]);
  });

  it("keep the values of a failed statement out of the server's log", async () => {
    await startServer(['log_parameter_max_length_on_error=-1']);
    const { log, snapshots } = await sessionsOf(fixture.options)();
    const shown = await Promise.all(
      [log, snapshots].map((each) => each.query('SHOW log_parameter_max_length_on_error')),
    );
    await Promise.all([log.close(), snapshots.close()]);

    expect(shown.flat()).toEqual(Array(2).fill({ log_parameter_max_length_on_error: '0' }));
  });

  it('wait for an earlier session of their own whose backend hangs', async () => {
    await startServer([]);
    const connect = sessionsOf(fixture.options);
    const earlier = await connect();
    const backend = await earlier.log.backendId();
    process.kill(backend, 'SIGSTOP');

    const again = connect().finally(() => process.kill(backend, 'SIGCONT'));
    await expect(again).rejects.toMatchObject({ code: 'DISCONNECTED', isOutage: true });

    const later = await connect();
    await Promise.allSettled([earlier, later].flatMap(({ log, snapshots }) => [log.close(), snapshots.close()]));
  });

  it('wait for a database that allows no connections', async () => {
    await startServer([]);
    const closed = new PostgresFixture(server, { url: await server.database('maintained') });
    const { log } = closed.start();
    await server.query('ALTER DATABASE maintained ALLOW_CONNECTIONS false');

    await expect(log.open('n1')).rejects.toMatchObject({ code: 'DISCONNECTED', isOutage: true });

    await server.query('ALTER DATABASE maintained ALLOW_CONNECTIONS true');
    expect((await log.open('n1')).identity.bootNumber).toBe(1);
    await closed.remove();
  });

  it.each<[string, (url: URL, folder: string) => string]>([
    ['its host', (url, folder) => url.href.replace(url.hostname, encodeURIComponent(folder))],
    ['a parameter', (url, folder) => standardPostgresUrl(`${url.href.replace(url.hostname, '')}?host=${folder}`) ?? ''],
  ])(
    'wait for a Unix socket that the URL names as %s, whose file is gone while the server is away',
    async (_as, spell) => {
      const folder = mkdtempSync(join(tmpdir(), 'raftdb-socket-'));
      chmodSync(folder, 0o777);
      const bySocket = (url: URL): string => spell(url, folder);
      try {
        await startServer([`unix_socket_directories=${folder}`], bySocket);
        const { log } = fixture.start();
        await log.open('n1');
        await log.write(append([entry(1)], hardState(1)));
        await server.pause();

        await expect(log.write(append([entry(2)]))).rejects.toMatchObject({ code: 'DISCONNECTED', isOutage: true });
        await expect(log.open('n1')).rejects.toMatchObject({
          code: 'DISCONNECTED',
          message: expect.stringMatching(/cannot be reached \(connect ENOENT/),
        });
        expect(fixture.failures).toEqual([]);

        await server.resume();
        expect(places((await log.open('n1')).entries)).toBe('1@1');
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    },
  );
});

describeWithPostgres('a server that acknowledges before its standbys have a commit', () => {
  it('is refused where it has standbys to wait for', async () => {
    await startServer(['synchronous_commit=local', 'synchronous_standby_names=standby']);

    await expect(fixture.start().log.open('n1')).rejects.toMatchObject({
      code: 'UNUSABLE',
      message: expect.stringContaining('synchronous_commit=local beside synchronous_standby_names'),
    });
  });

  it('is as durable as any where it has none', async () => {
    await startServer(['synchronous_commit=local']);

    expect((await fixture.start().log.open('n1')).identity.bootNumber).toBe(1);
    expect(fixture.warnings).toEqual([]);
  });
});

describeWithPostgres('a server that repeats a failed sync', () => {
  it('is taken, with a warning', async () => {
    await startServer(['data_sync_retry=on']);
    await fixture.start().log.open('n1');

    expect(fixture.warnings.join()).toContain('data_sync_retry=on');
  });
});
