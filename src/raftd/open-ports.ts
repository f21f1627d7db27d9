import { lookup } from 'node:dns/promises';
import { Logger } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Settings } from '../platform/config/table/settings.js';
import { SettingsError } from '../platform/config/values/messages.js';
import { bindAddress, formatAddress, isLocalName, parseAddress } from '../shared/lib/address.js';
import { orListenError } from './process/listen-error.js';
import { planListening, shownPlan } from './process/listen-plan.js';
import type { ListenPlan } from './process/listen-plan.js';
import { NodeTls } from '../platform/tls/node-tls.js';
import { tlsFiles } from '../platform/tls/tls-files.js';
import { listenAlsoAt } from '../transport/links/further-address.js';
import { PeerServer } from '../transport/links/peer-server.js';

/** Where the two servers of a node listen. */
export interface PortPlans {
  readonly http: ListenPlan;
  readonly peers: ListenPlan;
}

/** @throws ListenError if a name does not resolve; SettingsError if the peer port would bypass the tokens. */
export async function planPorts(settings: Settings): Promise<PortPlans> {
  const [http, peers] = [httpPort(settings), peerPort(settings)];
  const plans = {
    http: await orListenError(http, () => planListening(http)),
    peers: await orListenError(peers, () => planListening(peers)),
  };
  const { rootTokenFile, joinTokenFile, peerTlsMode } = settings;
  const isUnprotected = isOpen(plans.peers) && tlsFiles(settings).peers === null;
  if ((rootTokenFile ?? joinTokenFile) !== null && isUnprotected && peerTlsMode !== 'accept') {
    throw new SettingsError(
      'without TLS, the peer port gives all data to nodes that have no token: add --tls-dir, or --peer-tls-mode accept if only members can reach that port',
    );
  }
  return plans;
}

/** The settings of a node that listens for its peers at the first address of the plan. */
export function withPeerAddress(settings: Settings, { peers }: PortPlans): Settings {
  const [host = ''] = peers.hosts;
  return { ...settings, raftBind: formatAddress({ host, port: peers.port }) };
}

/** Listens for peers and for HTTP. @throws ListenError if an address is not available. */
export async function openPorts(app: NestFastifyApplication, settings: Settings, plans: PortPlans): Promise<void> {
  const { http, peers } = plans;
  await orListenError(peerPort(settings), async () => {
    await app.startAllMicroservices();
    await listenFurther(peers, app.get(PeerServer).unwrap());
  });
  await orListenError(httpPort(settings), async () => {
    await app.listen(http.port, http.hosts[0] ?? '');
    await listenFurther(http, app.getHttpServer());
  });
  const logger = new Logger('Node');
  const notes = new Map([http.note, peers.note].map((note) => [note?.text, note]));
  for (const note of notes.values()) {
    if (note !== null) {
      logger[note.level](note.text);
    }
  }
  if (await isUnreachable(settings)) {
    logger.warn(
      'this node advertises a loopback address but joins members on other machines, which cannot reach it: set --haddr and --raddr',
    );
  }
  logger.log(`listening: HTTP on ${shownPlan(http)}, peers on ${shownPlan(peers)}`);
  const open = openToOthers(plans, app.get(NodeTls));
  if (open !== null) {
    logger.warn(`${open} without TLS, and other machines can reach it; --tls-dir protects both ports`);
  }
}

/** Which ports other machines can reach without TLS; null: none. */
function openToOthers({ http, peers }: PortPlans, tls: NodeTls): string | null {
  const open = [
    ...(tls.http === null && isOpen(http) ? ['HTTP'] : []),
    ...(tls.peers === null && isOpen(peers) ? ['the port for members'] : []),
  ];
  return open.length === 0 ? null : `${open.join(' and ')} ${open.length === 1 ? 'is' : 'are'}`;
}

function isOpen({ hosts }: ListenPlan): boolean {
  return !hosts.every(isLocalName);
}

async function listenFurther({ hosts, port }: ListenPlan, server: Parameters<typeof listenAlsoAt>[2]): Promise<void> {
  for (const host of hosts.slice(1)) {
    await listenAlsoAt(host, port, server);
  }
}

type Port = Parameters<typeof orListenError>[0] & Parameters<typeof planListening>[0];

function httpPort({ httpBind: bind, haddr: advertised }: Settings): Port {
  return { what: 'HTTP', ...bindAddress(bind, advertised), settings: '--haddr and --http-bind', bind, advertised };
}

function peerPort({ raftBind: bind, raddr: advertised }: Settings): Port {
  return { what: 'peers', ...bindAddress(bind, advertised), settings: '--raddr and --raft-bind', bind, advertised };
}

/** Whether members on other machines would have to dial a name that means the machine that uses it. */
async function isUnreachable({ haddr, raddr, join }: Settings): Promise<boolean> {
  const hostsOf = (addresses: readonly string[]): string[] =>
    addresses.flatMap((address) => parseAddress(address)?.host ?? []);
  if (!hostsOf([haddr, raddr]).some(isLocalName)) {
    return false;
  }
  // A name that does not resolve is left out.
  const members = await Promise.all(hostsOf(join).map((host) => lookup(host).catch(() => null)));
  return members.some((member) => member !== null && !isLocalName(member.address));
}
