import type { BigIntStats } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { FileQueue } from '../../shared/io/file-queue.js';

/** Lines that wait for the disk, in bytes. More are dropped, so that no write waits for the log. */
const waitingBytesMax = 4 * 1024 * 1024;

const lineFeed = 0x0a;

/**
 * Appends lines of JSON to whichever file has the path, so that a rotation needs neither a signal nor a delay.
 *
 * The file stays open between writes, because the reader of a named pipe would take a close for the end.
 */
export class AuditFile {
  private current: { readonly handle: FileHandle; readonly identity: BigIntStats } | null = null;
  /** Not shared with other files, because a pipe without a reader blocks it. */
  private readonly queue = new FileQueue();
  private waiting: string[] = [];
  /** Includes the lines that are being written. */
  private waitingBytes = 0;
  /** Lost records that no line has reported yet. */
  private dropped = 0;
  /** Records that are lost if `waiting` cannot be written: its own, and those that it reports as dropped. */
  private waitingRecords = 0;
  private flushing: Promise<void> | null = null;
  private isClosed = false;
  /** Why the file may end within a line: a full disk stops a write anywhere, also that of an earlier process. */
  private doubt: 'opened' | 'failed' | null = null;

  constructor(
    private readonly path: string,
    private readonly onError: (error: Error) => void,
  ) {
    void this.flush();
  }

  /** Never waits. After records were lost, the next line has their number in `droppedBefore`. */
  append(record: object): void {
    if (this.isClosed || this.waitingBytes > waitingBytesMax) {
      this.dropped += 1;
      return;
    }
    const line = `${JSON.stringify(this.dropped === 0 ? record : { ...record, droppedBefore: this.dropped })}\n`;
    this.waiting.push(line);
    this.waitingBytes += Buffer.byteLength(line);
    this.waitingRecords += 1 + this.dropped;
    this.dropped = 0;
    void this.flush();
  }

  /** Resolves once no write is in progress. Until then, deleting the file can repeat its last lines in the next one. */
  flush(): Promise<void> {
    this.flushing ??= this.writeWaiting();
    return this.flushing;
  }

  /** Resolves once the waiting lines are written, or the file hangs. */
  async close(): Promise<void> {
    this.isClosed = true;
    while (this.flushing !== null) {
      if (!(await this.queue.drain())) {
        return;
      }
    }
    await this.queue.run(this.path, async () => this.current?.handle.close()).catch(this.onError);
  }

  private async writeWaiting(): Promise<void> {
    do {
      const batch = Buffer.from(this.waiting.join(''));
      const records = this.waitingRecords;
      this.waiting = [];
      this.waitingRecords = 0;
      try {
        await this.queue.run(this.path, () => this.write(batch), this.onError);
      } catch (error) {
        this.dropped += records;
        this.doubt = 'failed';
        this.onError(error as Error);
      }
      this.waitingBytes -= batch.length;
    } while (this.waiting.length > 0);
    this.flushing = null;
  }

  private async write(batch: Buffer): Promise<void> {
    const handle = await this.followPath();
    if (batch.length === 0) {
      return;
    }
    await this.appendLines(handle, batch);
    // A rotation may have compressed and deleted the file since the check. A repeated line is better than a lost one.
    if ((await handle.stat()).nlink === 0) {
      const next = await this.followPath();
      if (next !== handle) {
        await this.appendLines(next, batch);
      }
    }
  }

  private async appendLines(handle: FileHandle, batch: Buffer): Promise<void> {
    const { doubt } = this;
    // If the end cannot be read, an empty line is better than a record that is joined to a fragment.
    const needsBreak =
      doubt !== null && ((await endsWithinLine(handle, this.path).catch(() => null)) ?? doubt === 'failed');
    await handle.appendFile(needsBreak ? Buffer.concat([Buffer.of(lineFeed), batch]) : batch);
    this.doubt = null;
  }

  /** The file at the path, or the previous one while that cannot be opened. */
  private async followPath(): Promise<FileHandle> {
    const { current } = this;
    if (current === null) {
      return this.reopen();
    }
    const found = await stat(this.path, { bigint: true }).catch(() => null);
    if (found?.ino === current.identity.ino && found.dev === current.identity.dev) {
      return current.handle;
    }
    return this.reopen().catch((error: unknown) => {
      this.onError(error as Error);
      return current.handle;
    });
  }

  private async reopen(): Promise<FileHandle> {
    const handle = await open(this.path, 'a', 0o600);
    const identity = await handle.stat({ bigint: true }).catch(async (error: unknown) => {
      await handle.close();
      throw error;
    });
    await this.current?.handle.close().catch(this.onError);
    this.current = { handle, identity };
    this.doubt ??= 'opened';
    return handle;
  }
}

/** `handle` is open only for writing, so this reads through `path`. Null if that is another file by now. */
async function endsWithinLine(handle: FileHandle, path: string): Promise<boolean | null> {
  const written = await handle.stat({ bigint: true });
  if (!written.isFile() || written.size === 0n) {
    return false;
  }
  const reader = await open(path, 'r');
  try {
    const { ino, dev } = await reader.stat({ bigint: true });
    if (ino !== written.ino || dev !== written.dev) {
      return null;
    }
    const { buffer, bytesRead } = await reader.read(Buffer.alloc(1), 0, 1, Number(written.size) - 1);
    return bytesRead === 1 && buffer[0] !== lineFeed;
  } finally {
    await reader.close();
  }
}
