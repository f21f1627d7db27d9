import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import type { Socket } from 'node:dgram';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** What goes wrong with lookups. With `slow`, only the first server is silent, which costs the resolver 5 seconds. */
export interface LookupFault {
  readonly kind: 'slow' | 'timeout' | 'servfail' | 'nxdomain';
  /** Null: all names. */
  readonly name: string | null;
}

/** RFC 1035 §4.1. */
const headerBytes = 12;
const responseFlags = 0x8180;
const responseCodes = { none: 0, slow: 0, servfail: 2, nxdomain: 3 } as const;
const typeA = 1;

/** A pointer to the question's name, type A, class IN, TTL 0, four bytes, 127.0.0.1. */
const loopbackRecord = Buffer.from(['c00c', '0001', '0001', '00000000', '0004', '7f000001'].join(''), 'hex');

/** Two name servers on the loopback interface. Programs reach them through the system's resolver, with its timeouts and threads. */
export class NameServers {
  fault: LookupFault | null = null;
  /** Runs the command that follows in a mount namespace of its own, in which these are the only name servers. */
  readonly launcher: readonly [string, ...string[]];
  private readonly sockets: Socket[] = [];

  private constructor(
    folder: string,
    private readonly names: readonly string[],
  ) {
    const script = 'for file in resolv.conf nsswitch.conf; do mount --bind "$0/$file" /etc/$file; done; exec "$@"';
    this.launcher = ['unshare', '--mount', '--propagation', 'private', 'sh', '-ec', script, folder];
  }

  /** @returns Null if this user may not listen on port 53 or mount. */
  static async start(folder: string, names: readonly string[]): Promise<NameServers | null> {
    const servers = new NameServers(folder, names);
    // The port is fixed, so concurrent runs need different addresses.
    const subnet = `127.${randomInt(100, 255)}.${randomInt(256)}`;
    await writeFile(join(folder, 'resolv.conf'), `nameserver ${subnet}.1\nnameserver ${subnet}.2\nsearch .\n`);
    // With another source after DNS, as on Red Hat, the system reports a failed name server as a name that does not exist.
    await writeFile(join(folder, 'nsswitch.conf'), 'hosts: dns files\n');
    try {
      await servers.listen(`${subnet}.1`);
      await servers.listen(`${subnet}.2`);
      const [command, ...args] = servers.launcher;
      await promisify(execFile)(command, [...args, 'true']);
      return servers;
    } catch {
      servers.close();
      return null;
    }
  }

  get isFailing(): boolean {
    return this.fault !== null && this.fault.kind !== 'slow';
  }

  close(): void {
    this.sockets.splice(0).forEach((socket) => socket.close());
  }

  private async listen(address: string): Promise<void> {
    const isFirst = this.sockets.length === 0;
    const socket = createSocket('udp4', (query, sender) => {
      const { name, end } = questionOf(query);
      const kind = this.faultOf(name);
      if (kind !== 'timeout' && !(kind === 'slow' && isFirst)) {
        socket.send(responseTo(query.subarray(0, end), responseCodes[kind]), sender.port, sender.address);
      }
    });
    this.sockets.push(socket);
    const listening = once(socket, 'listening');
    socket.bind(53, address);
    await listening;
  }

  private faultOf(name: string): LookupFault['kind'] | 'none' {
    if (this.fault !== null && (this.fault.name ?? name) === name) {
      return this.fault.kind;
    }
    return this.names.includes(name) ? 'none' : 'nxdomain';
  }
}

/** A question is a series of labels with their lengths, a zero, and two bytes each for type and class. */
function questionOf(query: Buffer): { readonly name: string; readonly end: number } {
  const labels: string[] = [];
  let offset = headerBytes;
  for (let length = query.readUInt8(offset); length > 0; length = query.readUInt8(offset)) {
    labels.push(query.toString('ascii', offset + 1, offset + 1 + length));
    offset += 1 + length;
  }
  return { name: labels.join('.'), end: offset + 5 };
}

function responseTo(query: Buffer, code: number): Buffer {
  const records = code === 0 && query.readUInt16BE(query.length - 4) === typeA ? [loopbackRecord] : [];
  const response = Buffer.concat([query, ...records]).fill(0, 6, headerBytes);
  response.writeUInt16BE(responseFlags | code, 2);
  response.writeUInt16BE(records.length, 6);
  return response;
}
