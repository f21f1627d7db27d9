import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { acceptedBytesOf, descriptorOf, isWriteBlocked } from './node-internals.js';

/** The kernel returns a page of about 25 sockets for each read. */
const READS_PER_TURN = 32;

/**
 * A row whose `tx_queue` is not zero; the second group is its inode. See proc_net_tcp in the kernel's documentation.
 */
const QUEUED_ROW = /^ *\d+: \S+ \S+ \w\w (?!0{8})(\w{8}):\S+ \S+ \S+ +\d+ +-?\d+ (\d+)/gm;

const page = Buffer.alloc(8192);

/** The TCP side of a connection, with or without TLS. */
export class KernelSocket {
  private knownInode: number | null = null;

  constructor(private readonly tcp: Socket) {}

  /** False once it is closed, and for a connection within this process. */
  get isOpen(): boolean {
    return descriptorOf(this.tcp) !== null;
  }

  /** Bytes that the kernel has accepted so far, including those of an incomplete write. */
  get acceptedBytes(): number {
    return acceptedBytesOf(this.tcp);
  }

  get isWriteBlocked(): boolean {
    return isWriteBlocked(this.tcp);
  }

  /** The file in which the kernel lists it. */
  get table(): string {
    return this.tcp.localFamily === 'IPv6' ? '/proc/self/net/tcp6' : '/proc/self/net/tcp';
  }

  /** @param queues - From {@link readSendQueues}. */
  queuedBytes(queues: ReadonlyMap<number, number>): number {
    const descriptor = descriptorOf(this.tcp) ?? -1;
    if (queues.size === 0 || descriptor < 0) {
      return 0;
    }
    this.knownInode ??= fstatSync(descriptor).ino;
    return queues.get(this.knownInode) ?? 0;
  }

  /**
   * Closes the connection with a TCP reset. After an ordinary close, the kernel would keep the unread bytes for
   * minutes.
   *
   * @param socket - The socket that is written to, which is the TLS socket if there is one.
   */
  reset(socket: Socket): void {
    const { writableEnded, writableFinished, writableLength } = socket;
    // libuv refuses a reset while its shutdown is in progress.
    const isShuttingDown = writableEnded && !writableFinished && writableLength === 0;
    if (this.isOpen && !isShuttingDown) {
      this.tcp.resetAndDestroy();
    }
    socket.destroy();
  }
}

/**
 * Bytes that the kernel still holds for sending, by the inode of each socket that has any. They count against the
 * memory of a container, and Node can neither limit nor report them. Empty on systems without these tables.
 */
export async function readSendQueues(tables: Iterable<string>): Promise<Map<number, number>> {
  const queues = new Map<number, number>();
  for (const table of tables) {
    const text = await readInTurns(table).catch(() => '');
    for (const [, bytes = '', inode] of text.matchAll(QUEUED_ROW)) {
      queues.set(Number(inode), Number.parseInt(bytes, 16));
    }
  }
  return queues;
}

/** An asynchronous read would take a turn of the event loop for each page. */
async function readInTurns(file: string): Promise<string> {
  const descriptor = openSync(file, 'r');
  try {
    let text = '';
    for (let reads = 1; ; reads += 1) {
      const length = readSync(descriptor, page);
      if (length === 0) {
        return text;
      }
      text += page.toString('latin1', 0, length);
      if (reads % READS_PER_TURN === 0) {
        await nextTurn();
      }
    }
  } finally {
    closeSync(descriptor);
  }
}
