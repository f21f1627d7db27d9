import { Inject, Injectable, Logger } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import type { Caller } from '../context/request-context.js';
import { AuditFile } from './audit-file.js';

/** How often an idle file is checked for a rotation. */
const rotationCheckMs = 1000;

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
@Periodic({ stage: 'listening' })
export class AuditLog implements PeriodicTask, OnApplicationShutdown {
  private readonly file: AuditFile | null = null;

  constructor(@Inject(SETTINGS) private readonly settings: Settings) {
    if (settings.auditFile !== null) {
      const logger = new Logger('Audit');
      // Every batch can fail, and a line for each would flood the log.
      const log = new ThrottledLogger({ log: logger.log.bind(logger), warn: logger.error.bind(logger) }, performance);
      this.file = new AuditFile(settings.auditFile, ({ message }) => {
        log.sometimes('warn', 'write', `the audit log cannot be written: ${message}`);
      });
    }
  }

  get isOn(): boolean {
    return this.file !== null;
  }

  get intervalMs(): number | null {
    return this.isOn ? rotationCheckMs : null;
  }

  async run(): Promise<void> {
    await this.file?.flush();
  }

  record({ client, address }: Caller, entry: AuditEntry): void {
    if (this.file === null) {
      return;
    }
    const token = client && { id: client.tokenId, name: client.tokenName };
    this.file.append({ time: new Date().toISOString(), node: this.settings.id, token, from: address, ...entry });
  }

  /** Notes how `work` ends, or the code of its error. */
  during<T>(request: Caller, audited: AuditedWork<T>, work: () => Promise<T>): Promise<T> {
    return this.concluding(request, audited, work, (result) => result);
  }

  /** @param conclude - Turns the result into the response. A refusal is noted with the code that it throws, so the two cannot differ. */
  async concluding<T, R>(
    request: Caller,
    { endOf = () => ({ outcome: 'done' }), ...did }: AuditedWork<T>,
    work: () => Promise<T>,
    conclude: (result: T) => R,
  ): Promise<R> {
    let end: ReturnType<typeof endOf> | undefined;
    try {
      const result = await work();
      end = endOf(result);
      const response = conclude(result);
      this.record(request, { ...did, ...end });
      return response;
    } catch (error) {
      this.record(request, { ...did, ...end, outcome: codeOf(error) });
      throw error;
    }
  }

  async onApplicationShutdown(): Promise<void> {
    await this.file?.close();
  }
}

/** The code under which a client gets an error. */
function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'INTERNAL';
}
