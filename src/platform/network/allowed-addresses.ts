import type { Socket } from 'node:net';
import { Inject, Injectable } from '@nestjs/common';
import { readMountedFile } from '../../shared/io/mounted-files.js';
import { nameResolver } from '../../shared/io/name-resolver.js';
import { SETTINGS } from '../config/config.module.js';
import type { Settings } from '../config/table/settings.js';
import { canonicalIp, networkTest } from '../config/values/networks.js';
import { resolvePeers, systemResolver } from './resolve-peers.js';

/** Loopback, private (RFC 1918 and 4193), link-local and shared (RFC 6598) addresses. The internet routes none of them. */
const privateNetworks = [
  ...['127.0.0.0/8', '10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '169.254.0.0/16', '100.64.0.0/10'],
  ...['::1', 'fc00::/7', 'fe80::/10'],
];

const hostsFile =
  process.platform === 'win32' ? `${String(process.env.SystemRoot)}\\System32\\drivers\\etc\\hosts` : '/etc/hosts';

/** How long the result of a lookup is used. It bounds the work that strangers can cause. */
const lookupMs = 1000;

type Connection = Pick<Socket, 'remoteAddress' | 'localAddress'>;

interface MemberAddresses {
  readonly httpAddr?: string | undefined;
  readonly raftAddr?: string | undefined;
}

/** Decides from which addresses this node serves callers that show neither a token nor a certificate (ADR 43). */
@Injectable()
export class AllowedAddresses {
  private readonly isInNetworks: (address: string) => boolean;
  private readonly join: readonly string[];
  private members = new Set<string>();
  private readonly lookups = new Map<string, Promise<ReadonlySet<string | null>>>();
  private readonly allowed = new WeakSet<Connection>();

  constructor(@Inject(SETTINGS) { acceptNetworks, join }: Pick<Settings, 'acceptNetworks' | 'join'>) {
    this.isInNetworks = networkTest([...privateNetworks, ...acceptNetworks]);
    this.join = join;
  }

  /** Takes the members of a new configuration, in place of all earlier ones. */
  setMembers(members: readonly MemberAddresses[]): void {
    this.members = new Set();
    this.addMembers(members);
  }

  /** Takes the members that another member names. A new or lagging node may not have its leader in its configuration. */
  addMembers(members: readonly MemberAddresses[]): void {
    const addresses = members.flatMap(({ httpAddr, raftAddr }) => [httpAddr ?? [], raftAddr ?? []].flat());
    this.members = this.members.union(new Set(addresses));
  }

  /** Whether a connection is known to be allowed without a lookup. It stays so until it closes. */
  has(connection: Connection): boolean {
    if (this.allowed.has(connection)) {
      return true;
    }
    const address = canonicalIp(connection.remoteAddress ?? '');
    const isAllowed =
      address !== null && (this.isInNetworks(address) || connection.remoteAddress === connection.localAddress);
    if (isAllowed) {
      this.allowed.add(connection);
    }
    return isAllowed;
  }

  /** Whether a connection comes from a member, a host of `--join` or one in the hosts file. The first match ends the wait. */
  lookUp(connection: Connection): Promise<boolean> {
    const address = canonicalIp(connection.remoteAddress ?? '');
    const sources = [
      this.cached(hostsFile, addressesInHostsFile),
      ...[...this.members, ...this.join].map((target) => this.cached(target, addressesOf)),
    ];
    return new Promise((resolve) => {
      const checks = sources.map(async (source) => {
        if (address !== null && (await source).has(address)) {
          this.allowed.add(connection);
          resolve(true);
        }
      });
      void Promise.all(checks).then(() => {
        resolve(false);
      });
    });
  }

  private cached(source: string, read: (source: string) => Promise<string[]>): Promise<ReadonlySet<string | null>> {
    const start = async (): Promise<ReadonlySet<string | null>> => {
      const addresses = await read(source).catch(() => []);
      setTimeout(() => this.lookups.delete(source), lookupMs).unref();
      return new Set([...new Set(addresses)].map(canonicalIp));
    };
    const lookup = this.lookups.get(source) ?? start();
    this.lookups.set(source, lookup);
    return lookup;
  }
}

async function addressesInHostsFile(path: string): Promise<string[]> {
  return (await readMountedFile(path)).toString('latin1').match(/(?<=^[ \t]*)[\da-f.:]+/gim) ?? [];
}

/** Members keep their last addresses while DNS is down, as they do when they are dialled. */
async function addressesOf(target: string): Promise<string[]> {
  const addresses = async (name: string): Promise<string[]> =>
    (await nameResolver.resolve(name)).map(({ address }) => address);
  return (await resolvePeers([target], { ...systemResolver, addresses }))?.map(({ address }) => address) ?? [];
}
