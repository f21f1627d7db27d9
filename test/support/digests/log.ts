import type {
  Actor,
  Command,
  CommandResult,
  encodeCommand,
  Fence,
  SchemaCheck,
} from '../../../src/state-machine/index.js';

/** A log and how it is digested. A recorded log is frozen: to cover new behavior, add another. */
export interface LogDefinition {
  readonly name: string;
  /** Commands from one checkpoint to the next. */
  readonly interval: number;
  readonly idempotencyLimits?: { readonly entriesMax: number; readonly bytesMax: number };
  /** Must depend only on what `log` returns, and accept any result. */
  readonly write: (log: Log) => void;
}

/** Receives the commands of a log. */
export interface Target {
  apply(entry: { readonly index: number; readonly timeMs: number; readonly data: Uint8Array }): CommandResult;
  revision(): number;
  schemaDigest(): number;
  /** Takes a snapshot and a backup, and reads and releases them only after `work`. */
  whileFrozen(work: () => void): void;
}

/** The envelope of a command. */
export interface SendOptions {
  /** The idempotency key. */
  readonly key?: string;
  readonly fingerprint?: string;
  readonly retentionMs?: number;
  readonly actor?: Actor;
  readonly fence?: Fence;
  readonly check?: SchemaCheck;
  readonly expiresMs?: number;
}

/** Encodes commands, and gives each its index and time. */
export class Log {
  private index = 0;
  private nowMs = 1000;

  constructor(
    private readonly target: Target,
    private readonly encoder: typeof encodeCommand,
  ) {}

  /** The time of the next entry. */
  get timeMs(): number {
    return this.nowMs;
  }

  get revision(): number {
    return this.target.revision();
  }

  /** The check of a node that has the current schemas, and finds the writes at these positions invalid. */
  check(...invalid: number[]): SchemaCheck {
    return { digest: this.target.schemaDigest(), invalid };
  }

  send(command: Command, options: SendOptions = {}): CommandResult {
    return this.sendBytes(this.encode(command, options));
  }

  sendAll(commands: readonly Command[], options: SendOptions = {}): void {
    commands.forEach((command) => this.send(command, options));
  }

  sendBytes(data: Uint8Array): CommandResult {
    this.index += 1;
    return this.target.apply({ index: this.index, timeMs: this.nowMs, data });
  }

  encode(command: Command, options: SendOptions = {}): Uint8Array {
    const { key, fingerprint = 'f', retentionMs = 30_000, actor, fence, check, expiresMs } = options;
    const idempotency = key === undefined ? null : { key, fingerprint, retentionMs };
    return this.encoder({ command, idempotency, actor, fence, check, expiresMs });
  }

  /** Moves the time of later entries, backwards if `ms` is negative. */
  wait(ms: number): void {
    this.nowMs = Math.max(0, this.nowMs + ms);
  }

  whileFrozen(work: () => void): void {
    this.target.whileFrozen(work);
  }
}
