import { pick, shuffled, spread } from '../../../support/draw.js';
import { newKey } from '../../../support/http/test-issuer.js';
import { applicationName } from '../availability/protocol.js';
import type { SiteFaultKind } from '../fault-kinds.js';
import type { Fault, FaultDraw } from '../faults.js';
import { passing } from '../network/link.js';
import type { LinkMode } from '../network/link.js';
import { send } from '../workload/http-request.js';
import { hostOf } from './certificates.js';
import { issuerLink } from './issuer.js';
import type { LookupFault } from './name-servers.js';

export interface SiteFaultDraw extends FaultDraw {
  /** Whether the application must not notice the fault. */
  readonly isCalm: boolean;
  /** The ID of the node that last responded to the application. */
  readonly nodeInUse: string;
}

type Effect = Pick<Fault, 'text' | 'begin' | 'end'>;

/** From less than the lifetime of a JWT to more than that of the CA. */
const clockErrorsSeconds = [20, 300, 7200, 400 * 86_400];

const effects: Readonly<Record<SiteFaultKind, (draw: SiteFaultDraw) => Effect | null>> = {
  'dns-slow': (draw) => failingLookups('slow', draw),
  'dns-timeout': (draw) => failingLookups('timeout', draw),
  'dns-servfail': (draw) => failingLookups('servfail', draw),
  'dns-nxdomain': (draw) => failingLookups('nxdomain', draw),
  'wrong-clock': (draw) => wrongClocks([victim(draw)], draw),
  'wrong-clocks': (draw) => {
    const ids = shuffled(draw.random, [applicationName, ...draw.cluster.nodes.map(({ id }) => id)]);
    return wrongClocks(ids.slice(0, spread(draw.random, { from: 2, to: ids.length })), draw);
  },
  'issuer-down': (draw) => failingIssuer({ kind: 'reset', probability: 1 }, draw),
  'issuer-hangs': (draw) => failingIssuer({ kind: 'hold' }, draw),
  'renew-certificates': renewingCertificates,
};

/** Draws what happens to names, clocks, the issuer and certificates; null if this machine does not allow the kind. */
export function drawSiteFault(kind: SiteFaultKind, draw: SiteFaultDraw): Fault | null {
  const { random, holdMsMax, isCalm } = draw;
  const effect = effects[kind](draw);
  // On its own, a fault shows nothing unless it outlasts a lock or a call.
  const from = Math.min(isCalm ? 20_000 : 2000, holdMsMax);
  return effect === null ? null : { kind, holdMs: spread(random, { from, to: holdMsMax }), ...effect };
}

function victim({ random, cluster, nodeInUse }: SiteFaultDraw): string {
  return random.chance(0.6) ? nodeInUse : pick(random, cluster.nodes).id;
}

function failingLookups(kind: LookupFault['kind'], draw: SiteFaultDraw): Effect | null {
  const { random, cluster, isCalm } = draw;
  const { site, network, database } = cluster.plan;
  const { nameServers } = site;
  if (nameServers === null) {
    return null;
  }
  const id = random.chance(0.7) ? victim(draw) : pick(random, database === null ? ['issuer'] : ['issuer', 'postgres']);
  const name = kind === 'slow' || random.chance(0.4) ? null : hostOf(id);
  return {
    text: `lookups of ${name ?? 'all names'}${isCalm ? ', and every connection is reset once' : ''}`,
    begin: () => {
      nameServers.fault = { kind, name };
      // Only a new connection needs a lookup, and in the calm phase no other fault breaks one.
      if (isCalm) {
        network.resetConnections();
      }
    },
    end: () => {
      nameServers.fault = null;
    },
  };
}

function wrongClocks(ids: readonly string[], { random, cluster }: SiteFaultDraw): Effect {
  const errors = ids.map((id) => ({ id, seconds: pick(random, [-1, 1]) * pick(random, clockErrorsSeconds) }));
  const shift = (isWrong: boolean) => (): void => {
    for (const { id, seconds } of errors) {
      cluster.plan.site.shiftClock(id, isWrong ? seconds * 1000 : 0);
    }
  };
  const text = errors.map(({ id, seconds }) => `${id} is off by ${seconds} s`).join(', ');
  return { text, begin: shift(true), end: shift(false) };
}

function failingIssuer(mode: LinkMode, { cluster }: SiteFaultDraw): Effect {
  const { network, site } = cluster.plan;
  return {
    text: 'no node can reload its keys',
    begin: async () => {
      network.set([issuerLink], mode);
      // An unknown key makes a node reload now, and not in five minutes.
      const token = site.issuer.signer.jwt({}, { key: newKey() });
      const request = { method: 'GET', path: '/token/self', token, timeoutMs: 1000 } as const;
      await Promise.allSettled(cluster.nodes.map(({ plan }) => send(false, { ...request, port: plan.httpPort })));
    },
    end: () => {
      network.set([issuerLink], passing);
    },
  };
}

function renewingCertificates({ cluster }: SiteFaultDraw): Effect {
  const { certificates } = cluster.plan.site;
  return {
    text: 'the nodes get new keys and certificates',
    begin: async () => {
      for (const { id } of cluster.nodes) {
        certificates.deploy(id, await certificates.issue(id));
      }
    },
    end: () => undefined,
  };
}
