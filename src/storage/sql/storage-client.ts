import type { OutageListener } from '../../consensus/ports/log-store.port.js';
import { isFull } from '../../consensus/ports/outage.js';
import { ignoreVerification } from '../../consensus/ports/snapshot-store.port.js';
import type { NodeId } from '../../raft/index.js';
import { StorageError, closed } from '../errors/storage.errors.js';
import type { StorageEvents } from '../errors/storage-events.js';
import type { EntryBatch } from './batch-codec.js';
import type { OpenedLog } from './log.repository.js';
import type { CallName, CallResult, CallValues } from './table-calls.js';

/** Calls whose failure says nothing about the log: the caller decides what to do. */
const readingCalls: readonly CallName[] = ['latestSnapshot', 'readChunk'];

/**
 * Calls the tables of one node, in a worker thread or on a server. The calls take effect in their order.
 *
 * A permanent error is reported once. The data cannot be opened again after it: the process must exit.
 */
export abstract class StorageClient {
  /** See `LogStore.onOutage`. */
  onOutage: OutageListener = () => undefined;
  /** See `SnapshotStore.onVerification`. */
  onVerification = ignoreVerification;
  /** If it is set, every call is refused with this error. */
  protected refusal: Error | null = closed();
  private hasFailed = false;
  private opening: Promise<unknown> = Promise.resolve();
  private closing: Promise<void> | null = null;

  constructor(protected readonly events: StorageEvents) {}

  /** See `LogStore.place`. */
  place(): string | null {
    return null;
  }

  /** See `LogStore.hasAsyncStandby`. */
  hasAsyncStandby(): boolean {
    return false;
  }

  /** Connects if there is no connection, and opens the tables. Disconnects if the first attempt fails. */
  protected abstract connect(nodeId: NodeId, take: (batch: EntryBatch) => void): Promise<OpenedLog>;

  /** @param moved - Memory in `values` that the caller does not use again. */
  protected abstract ask<Name extends CallName>(
    name: Name,
    values: CallValues<Name>,
    moved: readonly Uint8Array[],
  ): Promise<CallResult<Name>>;

  /** Closes the tables after the pending calls have ended. */
  protected abstract disconnect(): Promise<void>;

  /**
   * Opens the data, and passes every batch of the log to `take`, lowest index first. May be repeated after a failed
   * write or an outage, to find out what is durable. It counts as another start.
   */
  async open(nodeId: NodeId, take: (batch: EntryBatch) => void): Promise<OpenedLog> {
    if (this.closing !== null || this.hasFailed) {
      throw this.refusal ?? closed();
    }
    const opened = this.connect(nodeId, take);
    this.opening = opened.catch(() => undefined);
    try {
      const result = await opened;
      this.refusal = null;
      return result;
    } catch (error) {
      this.recordShortage(error);
      throw error;
    }
  }

  /**
   * Makes one call.
   *
   * @param moved - Memory in `values` that the caller does not use again. It may reuse everything else at once.
   * @throws StorageError or InvariantViolation.
   */
  async call<Name extends CallName>(
    name: Name,
    values: CallValues<Name>,
    moved: readonly Uint8Array[] = [],
  ): Promise<CallResult<Name>> {
    if (this.refusal !== null) {
      throw this.refusal;
    }
    try {
      return await this.ask(name, values, moved);
    } catch (error) {
      this.recordShortage(error);
      const isLasting = error instanceof StorageError && !error.isOutage && error.code !== 'CLOSED';
      if (isLasting && !readingCalls.includes(name)) {
        this.fail(error);
      }
      throw error;
    }
  }

  /** Waits for the pending calls, then disconnects. May be called more than once. */
  close(): Promise<void> {
    this.closing ??= this.shutDown();
    return this.closing;
  }

  protected fail(error: StorageError): void {
    if (!this.hasFailed) {
      this.hasFailed = true;
      this.events.onFailure(error);
    }
  }

  private recordShortage(error: unknown): void {
    if (isFull(error)) {
      this.events.onShortage?.();
    }
  }

  private async shutDown(): Promise<void> {
    await this.opening;
    this.refusal ??= closed();
    await this.disconnect();
  }
}
