import { lookup } from 'node:dns/promises';
import { hostname, networkInterfaces } from 'node:os';
import { bindAddress, formatAddress, isLocalName, isLoopback, isWildcardHost } from '../../shared/lib/address.js';

/** Where a server of the node listens. */
export interface ListenPlan {
  /** IP addresses, at least one. */
  readonly hosts: readonly string[];
  readonly port: number;
  /** What an operator should know about the addresses. Null if they are those of the settings. */
  readonly note: { readonly level: 'log' | 'warn'; readonly text: string } | null;
}

/** The machine that the node runs on. */
export interface Machine {
  readonly hostname: string;
  /** IP addresses of its interfaces. */
  readonly addresses: readonly string[];
}

/**
 * Decides where to listen: at every address of this machine that the name has.
 *
 * A name can lead other machines here and still be a loopback address on this machine: the installers of Debian and Ubuntu write
 * the host name into /etc/hosts with 127.0.1.1. If the advertised name is the host name, other machines have to reach the node
 * under it, and it listens at all addresses of the machine. With any other name for a loopback address, such as `localhost`, it
 * listens there alone: neither port has authentication, so a node that is meant for one machine must not be open to others.
 *
 * @param bind - `--http-bind` or `--raft-bind`. Null if it is not given.
 * @param advertised - The address that others dial.
 * @throws The error of `lookup` in `node:dns` if the name does not resolve.
 */
export async function planListening(
  { bind, advertised }: { readonly bind: string | null; readonly advertised: string },
  { machine, lookUp } = { machine: thisMachine(), lookUp: addressesOf },
): Promise<ListenPlan> {
  const { host, port } = bindAddress(bind, advertised);
  const addresses = await lookUp(host);
  if (bind !== null || isLocalName(host) || !addresses.every(isLoopback)) {
    const own = addresses.filter((address) => isOwn(address, machine));
    // If none belongs to this machine, listening fails with an error that says so.
    return { hosts: own.length > 0 ? own : addresses, port, note: null };
  }
  const seen = `${host} is ${addresses.join(' and ')} on this machine`;
  if (isNameOf(machine, host)) {
    const text = `${seen}, and is its host name: the node listens on all interfaces so that others can reach it; --http-bind and --raft-bind override this`;
    return { hosts: ['0.0.0.0', '::'], port, note: { level: 'log', text } };
  }
  const text = `${seen}: the node listens only there, and no other machine reaches it; --http-bind 0.0.0.0 and --raft-bind 0.0.0.0 open it`;
  return { hosts: addresses, port, note: { level: 'warn', text } };
}

/** Every address of the plan as `host:port`. */
export function shownPlan({ hosts, port }: ListenPlan): string {
  return hosts.map((host) => formatAddress({ host, port })).join(' and ');
}

function isOwn(address: string, { addresses }: Machine): boolean {
  return isLoopback(address) || isWildcardHost(address) || addresses.includes(address);
}

/** Whether the name is the host name, with or without its domain. */
function isNameOf(machine: Machine, host: string): boolean {
  const [name, own] = [host, machine.hostname].map((text) => text.toLowerCase().replace(/\.$/, ''));
  return (
    name !== undefined &&
    own !== undefined &&
    (name === own || name.startsWith(`${own}.`) || own.startsWith(`${name}.`))
  );
}

async function addressesOf(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true });
  return [...new Set(found.map(({ address }) => address))];
}

function thisMachine(): Machine {
  const addresses = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
  return { hostname: hostname(), addresses: addresses.map(({ address }) => address) };
}
