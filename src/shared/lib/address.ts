import { assert } from './assert.js';

/** An address on which a server listens, or which is dialled. */
export interface Address {
  /** A name or an IP address. An IPv6 address has no brackets here. */
  readonly host: string;
  /** 1 to 65,535. */
  readonly port: number;
}

const HOST_LENGTH_MAX = 253;
const LABEL = /^[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?$/;
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){3}(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)$/;

/** Reads `host:port`, an IPv6 address in brackets (`[::1]:8091`). Null if the text is no address. */
export function parseAddress(text: string): Address | null {
  const match = /^(?:\[([^[\]]*)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  if (match === null) {
    return null;
  }
  const [, bracketed, plain, digits] = match;
  const host = bracketed === undefined ? hostName(plain ?? '') : ipv6(bracketed);
  const port = Number(digits);
  return host === null || port < 1 || port > 65_535 ? null : { host, port };
}

/** Reads `host:port`, or a host alone (IPv6 with or without brackets) with a null port. Null if the text is neither. */
export function parseBind(text: string): { readonly host: string; readonly port: number | null } | null {
  const address = parseAddress(text);
  if (address !== null) {
    return address;
  }
  const host = hostName(text) ?? ipv6(/^\[(.*)\]$/.exec(text)?.[1] ?? text);
  return host === null ? null : { host, port: null };
}

/** The address to listen on: that of `bind`, completed by the advertised one. */
export function bindAddress(bind: string | null, advertised: string): Address {
  const dialled = parseAddress(advertised);
  assert(dialled !== null, 'an advertised address was checked with the settings');
  const listened = bind === null ? null : parseBind(bind);
  return { host: listened?.host ?? dialled.host, port: listened?.port ?? dialled.port };
}

/** The text that {@link parseAddress} reads. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether the host is a wildcard in any notation. A node can listen on it, but no other node can dial it. */
export function isWildcardHost(host: string): boolean {
  const groups = host
    .replace(/%.*$/, '')
    .replace(/0\.0\.0\.0$/, '0:0')
    .replace(/\bffff(?=:0+:0+$)/i, '0');
  return groups.includes(':') && /^[0:]*$/.test(groups);
}

/** Whether the name or the address means the machine that uses it. */
export function isLocalName(host: string): boolean {
  return /^(?:.+\.)?localhost(?:\.localdomain)?\.?$/i.test(host) || isLoopback(host);
}

/** An IPv6 address may have the brackets of a URL. */
export function isLoopback(address: string): boolean {
  return /^(?:::1|\[::1\]|(?:::ffff:)?127(?:\.\d+){3})$/.test(address);
}

/** Whether the text is an address that others can dial. */
export function isDialable(text: string): boolean {
  const address = parseAddress(text);
  return address !== null && !isWildcardHost(address.host);
}

function hostName(text: string): string | null {
  if (text.length === 0 || text.length > HOST_LENGTH_MAX) {
    return null;
  }
  // A name of digits and dots would be dialled as an IPv4 address in an old short form.
  if (/^[\d.]+$/.test(text)) {
    return IPV4.test(text) ? text : null;
  }
  const labels = (text.endsWith('.') ? text.slice(0, -1) : text).split('.');
  return labels.every((label) => LABEL.test(label)) ? text : null;
}

/** An IPv6 address, with its zone if it has one. The URL parser removes line ends, so others are refused first. */
function ipv6(text: string): string | null {
  const [, address] = /^([\dA-Fa-f:.]+)(?:%[A-Za-z0-9._-]{1,64})?$/.exec(text) ?? [];
  return address === undefined || URL.parse(`http://[${address}]`) === null ? null : text;
}
