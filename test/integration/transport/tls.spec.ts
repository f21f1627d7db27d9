import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect as connectPlain } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { until } from '../../support/eventually.js';
import { freePorts } from '../../support/ports.js';
import { issueCertificate, makeAuthority } from '../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../../src/platform/tls/issue-certificates.js';
import { RenewedCertificates } from '../../../src/platform/tls/renewed-certificates.js';
import type { PeerTls } from '../../../src/transport/links/transport-options.js';
import { LogLines, TestPeer } from './peers.js';

const dayMs = 24 * 3_600_000;
const valid = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + dayMs) };
const over = { notBefore: new Date(Date.now() - 2 * dayMs), notAfter: new Date(Date.now() - dayMs) };

let folder: string;
let authority: IssuedCertificate;
let logger = new LogLines();
let peers: TestPeer[] = [];
let count = 0;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-peer-tls-'));
  authority = await makeAuthority('test', valid);
});

afterEach(async () => {
  await Promise.all(peers.map((peer) => peer.stop()));
  peers = [];
  logger = new LogLines();
});

afterAll(() => rm(folder, { recursive: true }));

interface Shown {
  readonly by?: IssuedCertificate;
  readonly names?: readonly string[];
  readonly validity?: typeof valid;
}

type Others = Omit<Shown, 'by'> & { readonly by?: 'own' };

/** What a member reads from its files, which trust `authority`. */
async function files({ by = authority, names = ['a.raftdb.test', '127.0.0.1'], validity = valid }: Shown = {}) {
  count += 1;
  const { cert, key } = await issueCertificate(by, names, validity);
  const path = (name: string): string => join(folder, `${count}.${name}`);
  await Promise.all([writeFile(path('crt'), cert), writeFile(path('key'), key), writeFile(path('ca'), authority.cert)]);
  return RenewedCertificates.open(
    { cert: path('crt'), key: path('key'), ca: path('ca') },
    { by: 'members', host: '127.0.0.1' },
  );
}

async function secure(shown: Shown = {}, more: Partial<PeerTls> = {}): Promise<PeerTls> {
  return { certificates: await files(shown), names: [], takesPlain: false, ...more };
}

/** Two members that dial each other. */
async function pair(ofA: PeerTls | null, ofB: PeerTls | null): Promise<readonly [TestPeer, TestPeer]> {
  const a = await TestPeer.start('a', { logger, tls: ofA });
  const b = await TestPeer.start('b', { logger, tls: ofB });
  peers = [a, b];
  [a, b].forEach((peer) => {
    peer.identify();
    peer.knows(a.member, b.member);
  });
  return [a, b];
}

describe.each([true, false])('a refused connection (TLS: %s)', (isSecure) => {
  const tls = async (): Promise<PeerTls | null> => (isSecure ? secure() : null);

  it('is reported only once the connection from that peer has closed too', async () => {
    const [a, b] = await pair(await tls(), await tls());
    await b.sees('a', 'up');
    const [port = 0] = await freePorts(1);
    a.knows(a.member, { ...b.member, raftAddr: `127.0.0.1:${port}` });
    await until(() => a.stats.peers.get('b')?.reason === 'ECONNREFUSED', 'a is refused');
    expect(a.refusedBy).toEqual([]);
    await b.transport.close();
    await until(() => a.refusedBy.includes('b'), 'a reports b');
  });

  it('is not reported for a peer that accepts connections and closes them', async () => {
    const [a, b] = await pair(await tls(), await tls());
    await b.transport.close();
    await until(() => (a.stats.peers.get('b')?.failedDials ?? 0) > 2, 'a dials again');
    expect(a.refusedBy).toEqual([]);
  });
});

describe('members', () => {
  it('with certificates of one authority talk to each other', async () => {
    const [a, b] = await pair(await secure(), await secure());
    await a.sees('b', 'up');
    a.heartbeat('b', 4);
    expect(await b.receives(1)).toMatchObject([{ from: 'a', round: 4 }]);
  });

  it.each<[string, Others, RegExp]>([
    ['of another authority', {}, /CERT|CA|SIGNATURE/],
    ['that is over', { by: 'own', validity: over }, /EXPIRED/],
    ['of another name', { by: 'own', names: ['c.raftdb.test'] }, /ALTNAME/],
  ])('do not dial one with a certificate %s, and say why once', async (_name, { by, ...shown }, reason) => {
    const signer = by === 'own' ? authority : await makeAuthority('other', valid);
    const [a] = await pair(await secure(), await secure({ ...shown, by: signer }));
    await a.sees('b', 'down');
    await until(() => (a.stats.peers.get('b')?.failedDials ?? 0) > 2, 'a dials again');
    expect(a.stats.peers.get('b')?.reason).toMatch(reason);
    expect(logger.with('peer b at').filter((line) => line.includes('is down'))).toHaveLength(1);
  });

  it('log a bad certificate once, also between network errors', async () => {
    const [port = 0] = await freePorts(1);
    const tls = await secure({ validity: over });
    const a = await TestPeer.start('a', { logger, tls: await secure() });
    peers = [a];
    a.identify();
    a.knows(a.member, { ...a.member, id: 'b', instanceId: 'b-disk', raftAddr: `127.0.0.1:${port}` });
    const failsWith = (code: string) => until(() => a.stats.peers.get('b')?.reason?.includes(code) === true, code);
    for (let round = 0; round < 2; round += 1) {
      await failsWith('ECONNREFUSED');
      const b = await TestPeer.start('b', { logger, bindPort: port, tls });
      await failsWith('CERT_HAS_EXPIRED').finally(() => b.stop());
    }
    expect(logger.with('peer b at')).toEqual([
      expect.stringContaining('is down: ECONNREFUSED'),
      expect.stringContaining('is down: its certificate has expired'),
    ]);
  });

  it('say whose certificate they refuse, and why', async () => {
    await pair(await secure(), await secure({ by: await makeAuthority('other', valid) }));
    const reason = 'its certificate is not signed by a CA that this node trusts';
    const line = `connection from 127.0.0.1 to the peer port was refused: TLS failed: ${reason}`;
    await until(() => logger.with(line).length === 1, 'a refuses b');
  });

  it('refuse a certificate with a name that is none of theirs', async () => {
    const names = ['*.raftdb.test'];
    const [a] = await pair(await secure({}, { names }), await secure({ names: ['b.clients.test', '127.0.0.1'] }));
    await until(() => logger.with('matches no name in --peer-tls-names').length > 0, 'a refuses b');
    await a.sees('b', 'up');
  });

  it('talk to one without TLS only while both are accepted', async () => {
    const [a, b] = await pair(await secure({}, { takesPlain: true }), null);
    await a.sees('b', 'up');
    await b.sees('a', 'up');
    await Promise.all(peers.map((peer) => peer.stop()));
    const [c] = await pair(await secure(), null);
    await c.sees('b', 'down');
    await until(() => logger.with('it does not use TLS').length === 1, 'it is refused');
  });

  it('that accept both dial one with TLS that was down by TLS', async () => {
    const [port = 0] = await freePorts(1);
    const tls = await secure({}, { takesPlain: true });
    const diallers = await Promise.all(['a', 'c', 'd', 'e'].map((id) => TestPeer.start(id, { logger, tls })));
    peers = diallers;
    diallers.forEach((peer) => {
      peer.identify();
      peer.knows(peer.member, { ...peer.member, id: 'b', instanceId: 'b-disk', raftAddr: `127.0.0.1:${port}` });
    });
    const failed = (peer: TestPeer): boolean => (peer.stats.peers.get('b')?.failedDials ?? 0) > 2;
    await until(() => diallers.every(failed), 'all have dialled it in vain');
    const late = await TestPeer.start('b', { logger, bindPort: port, tls: await secure() });
    peers = [...diallers, late];
    late.identify();
    await Promise.all(diallers.map((peer) => peer.sees('b', 'up')));
    expect(logger.with('it does not use TLS')).toEqual([]);
  });
});

it('connections that do not become secure count, and make room for others', async () => {
  const [a] = await pair(await secure(), null);
  const idle = Array.from({ length: 300 }, () => connectPlain(a.port, '127.0.0.1'));
  idle.forEach((socket) => socket.on('error', () => undefined));
  await until(() => a.stats.refused.has('tooMany'), 'the oldest are closed');
  idle.forEach((socket) => socket.destroy());
});
