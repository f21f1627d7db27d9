import type { RaftdbClient } from 'raftdb-client';
import { recordSuffix } from '../../../client/src/jobs/job-record.js';
import { compareNames } from '../keys/names.js';

/** The largest page of the API. */
const firstPassPageSize = 10_000;
export const keysPerRefresh = 1000;

/**
 * Finds the names of the jobs under a prefix, to be read repeatedly.
 *
 * The store has no index of jobs, so the first read lists all keys, as raftctl does. Each later read lists only the next
 * {@link keysPerRefresh}, and begins again after the last.
 */
export class JobSearch {
  /** The keys of the records, in the order of the store. */
  private records: readonly string[] = [];
  private after: string | undefined;
  /** Whether the latest page has left keys out, or would have as a refresh. */
  private isPartial = false;
  private hasSeenAll = false;

  constructor(
    private readonly client: Pick<RaftdbClient, 'page'>,
    private readonly prefix: string,
  ) {}

  /** Whether a new job can take more than one read to appear. */
  get isSlow(): boolean {
    return this.isPartial;
  }

  /** After a failure, the next read continues where this one has stopped. */
  async read(signal: AbortSignal): Promise<string[]> {
    do {
      await this.readPage(signal);
    } while (!this.hasSeenAll);
    return this.records.map((key) => key.slice(0, -recordSuffix.length));
  }

  private async readPage(signal: AbortSignal): Promise<void> {
    const { after } = this;
    const pageSize = this.hasSeenAll ? keysPerRefresh : firstPassPageSize;
    const { items, next } = await this.client.page(this.prefix, {
      after,
      pageSize,
      keysOnly: true,
      level: 'stale',
      signal,
    });
    signal.throwIfAborted();
    this.records = [
      ...this.records.filter((key) => after !== undefined && compareNames(key, after) <= 0),
      ...items.map(({ key }) => key).filter((key) => key.endsWith(recordSuffix)),
      ...this.records.filter((key) => next !== null && compareNames(key, next) > 0),
    ];
    this.isPartial = after !== undefined || next !== null || items.length > keysPerRefresh;
    this.after = next ?? undefined;
    this.hasSeenAll ||= next === null;
  }
}
