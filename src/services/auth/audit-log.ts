import { createWriteStream } from 'node:fs';
import type { WriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import type { Caller } from '../call/call.js';

/** Lines that wait for the disk, in bytes. More are dropped, so that no write waits for the log. */
const waitingBytesMax = 4 * 1024 * 1024;

/** How often the node looks whether the file was moved away, in milliseconds. */
const lookMs = 1000;

/** One change that a client asked for. */
export interface AuditEntry {
  /** What was done, such as `put`. */
  readonly action: string;
  /** What it was done to. Never a value or a secret. */
  readonly on: Readonly<Record<string, unknown>>;
  /** `done`, or the code of the refusal. */
  readonly outcome: string;
  /** Revision of the store after it; missing: it has none. */
  readonly revision?: number;
}

/** A change that is under way. */
export interface AuditedWork<T> extends Pick<AuditEntry, 'action' | 'on'> {
  /** How it ended, by its result. Default: `done`. */
  readonly endOf?: (result: T) => Pick<AuditEntry, 'outcome' | 'revision'>;
}

/** Writes one JSON line for each change that clients of this node ask for, if an operator wants that. */
@Injectable()
export class AuditLog implements OnApplicationShutdown {
  private readonly logger = new Logger('Audit');
  private readonly timer: NodeJS.Timeout | null = null;
  private output: WriteStream | null = null;
  private inode: number | null = null;
  private dropped = 0;

  constructor(@Inject(SETTINGS) private readonly settings: Settings) {
    if (settings.auditFile !== null) {
      this.open(settings.auditFile);
      this.timer = setInterval(() => void this.reopenIfMoved(), lookMs).unref();
    }
  }

  get isOn(): boolean {
    return this.output !== null;
  }

  note({ client, address }: Caller, entry: AuditEntry): void {
    const { output } = this;
    if (output === null) {
      return;
    }
    if (output.writableLength > waitingBytesMax) {
      this.dropped += 1;
      return;
    }
    const token = client && { id: client.tokenId, name: client.tokenName };
    const missing = this.dropped === 0 ? {} : { droppedBefore: this.dropped };
    this.dropped = 0;
    const line = { time: new Date().toISOString(), node: this.settings.id, token, from: address, ...entry, ...missing };
    output.write(`${JSON.stringify(line)}\n`);
  }

  /** Notes how `work` ends, or the code of its error. */
  async during<T>(
    request: Caller,
    { endOf = () => ({ outcome: 'done' }), ...did }: AuditedWork<T>,
    work: () => Promise<T>,
  ): Promise<T> {
    try {
      const result = await work();
      this.note(request, { ...did, ...endOf(result) });
      return result;
    } catch (error) {
      this.note(request, { ...did, outcome: codeOf(error) });
      throw error;
    }
  }

  async onApplicationShutdown(): Promise<void> {
    clearInterval(this.timer ?? undefined);
    await new Promise<void>((resolve) => {
      if (this.output === null || this.output.destroyed) {
        resolve();
      } else {
        this.output.end(resolve);
      }
    });
  }

  private open(path: string): void {
    const output = createWriteStream(path, { flags: 'a', mode: 0o600 });
    output.on('error', (error) => {
      this.logger.error(`the audit log cannot be written: ${error.message}`);
    });
    this.output = output;
    this.inode = null;
  }

  /** Programs that rotate logs move the file and expect a new one. */
  private async reopenIfMoved(): Promise<void> {
    const { auditFile } = this.settings;
    if (auditFile === null) {
      return;
    }
    const inode = await stat(auditFile).then(
      ({ ino }) => ino,
      () => null,
    );
    const isMoved = inode === null || (this.inode !== null && inode !== this.inode);
    if (isMoved || this.output?.destroyed === true) {
      this.output?.end();
      this.open(auditFile);
    } else {
      this.inode = inode;
    }
  }
}

/** The code under which a client gets an error. */
function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'INTERNAL';
}
