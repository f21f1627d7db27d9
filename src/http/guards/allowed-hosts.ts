import type { IncomingHttpHeaders } from 'node:http';
import { hostname } from 'node:os';
import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bindAddress, parseBind } from '../../shared/lib/address.js';
import { Problem } from '../../services/context/problem.js';

/** Bounds the cache of accepted `Host` headers. */
const knownMax = 1000;

/**
 * Domains that nobody can register, so no foreign page can have one (RFC 6761, 6762 and 8375, and those common in
 * private networks).
 */
const privateNames = /\.(?:localhost|local|localdomain|internal|intranet|lan|home|corp|private|home\.arpa|svc|test)$/;

/**
 * Protects a node without authentication from DNS rebinding. In that attack, the host name of a web page is later made
 * to resolve to the node. The browser then takes both for one origin, and only the `Host` header shows the difference.
 *
 * An unknown public host name is refused if a browser sends it. A node that listens only on loopback refuses it from
 * every client.
 */
@Injectable()
export class AllowedHosts {
  private readonly known = new Set<string>();
  private readonly isLocal: boolean;

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.isLocal = /^(?:localhost|127\..*|::1)$/i.test(bindAddress(settings.httpBind, settings.haddr).host);
  }

  /** @throws Problem MISDIRECTED. */
  require(headers: IncomingHttpHeaders): void {
    const { host = '' } = headers;
    if (this.known.has(host)) {
      return;
    }
    const name = (parseBind(host)?.host ?? host).toLowerCase().replace(/\.$/, '');
    if (this.isExpected(name)) {
      if (this.known.size < knownMax) {
        this.known.add(host);
      }
    } else if (this.isLocal || isFromBrowser(headers)) {
      throw new Problem(
        'MISDIRECTED',
        'The Host header matches no member, which may indicate DNS rebinding. Use the address of the node, or add the host to --http-hosts. Nothing was changed.',
      );
    }
  }

  private isExpected(name: string): boolean {
    const isPrivate = !name.includes('.') || name.includes(':') || /^[\d.]+$/.test(name) || privateNames.test(name);
    if (isPrivate || name === hostname().toLowerCase()) {
      return true;
    }
    const { httpHosts, haddr } = this.settings;
    const members = this.raft.status().configuration.members.map(({ httpAddr }) => httpAddr);
    const names = [haddr, ...members].map((address) => (parseBind(address)?.host ?? '').toLowerCase());
    // Whoever controls the DNS zone of a member's name could redirect that name too, so the whole zone is trusted.
    const zones = [
      ...names.filter((each) => each.split('.').length > 2),
      ...httpHosts.filter((each) => each.startsWith('*')),
    ];
    return names.includes(name) || httpHosts.includes(name) || zones.some((each) => name.endsWith(parentOf(each)));
  }
}

/** What follows the first label, with its dot. */
function parentOf(name: string): string {
  return name.slice(name.indexOf('.'));
}

/** A page can set most headers of its requests, but it cannot remove all of these. */
function isFromBrowser({ 'user-agent': agent, 'accept-language': language, ...headers }: IncomingHttpHeaders): boolean {
  const hasLanguage = language !== undefined && language !== '*';
  return hasLanguage || agent?.startsWith('Mozilla/') === true || headers.origin !== undefined;
}
