import type { Item } from '../../../../src/shared/protocol/answers.js';
import { callNames, callOptionsOf, checkOptions, requireText } from '../check-options.js';
import type { RaftdbClient } from '../client.js';
import type { ReadOptions } from '../reader.js';
import type { CallOptions } from '../requests/call.js';
import { recordSuffix, triggerSuffix } from './job-record.js';
import { statusOf } from './job-status.js';
import type { JobStatus } from './job-status.js';

export interface ListJobsOptions extends CallOptions, Pick<ReadOptions, 'level'> {
  /**
   * How long a run may be due without a success before its job is overdue. Choose more than the longest run takes with
   * its retries. Default: one hour.
   */
  readonly graceMs?: number | undefined;
  /** How many keys may begin with the prefix. Default: any number. */
  readonly keysMax?: number | undefined;
}

export const defaultJobPrefix = 'jobs/';

/** Each job needs two reads, and a client's queue of calls counts towards their timeout. */
const concurrentJobsMax = 100;

/**
 * Returns the jobs whose keys begin with a prefix, by default `jobs/`, in byte order. It needs read permission for that
 * prefix.
 *
 * @throws RangeError if the prefix has more than `keysMax` keys.
 */
export async function listJobs(
  store: RaftdbClient,
  prefix = defaultJobPrefix,
  options: ListJobsOptions = {},
): Promise<JobStatus[]> {
  checkOptions('listJobs', options, ['graceMs', 'keysMax', 'level', ...callNames]);
  const { graceMs, keysMax = Infinity, ...reading } = options;
  const { records, triggered, holders } = await findKeys(store, prefix, keysMax, reading);
  const read = (record: Item): Promise<JobStatus | null> => {
    const name = nameOf(record.key);
    return statusOf(
      store,
      { name, record, holder: holders.get(name), triggered: triggered.has(name) },
      reading,
      graceMs,
    );
  };
  const jobs: JobStatus[] = [];
  while (records.length > 0) {
    const batch = await Promise.all(records.splice(0, concurrentJobsMax).map(read));
    jobs.push(...batch.filter((job) => job !== null));
  }
  return jobs;
}

/** The keys at one revision, without their values. */
interface ListedKeys {
  readonly records: Item[];
  readonly triggered: Set<string>;
  /** By the name of the lock. */
  readonly holders: Map<string, Item>;
}

/** Reads no values, because other keys under the prefix can be large. */
async function findKeys(
  store: RaftdbClient,
  prefix: string,
  keysMax: number,
  options: ReadOptions,
): Promise<ListedKeys> {
  const found: ListedKeys = { records: [], triggered: new Set(), holders: new Map() };
  let count = 0;
  for await (const item of store.list(prefix, { ...options, keysOnly: true })) {
    const { key, lease } = item;
    count += 1;
    if (count > keysMax) {
      throw new RangeError(`More than ${keysMax} keys begin with this prefix. Use a longer one.`);
    }
    const name = nameOf(key);
    if (key.endsWith(recordSuffix)) {
      found.records.push(item);
    } else if (key.endsWith(triggerSuffix)) {
      found.triggered.add(name);
    } else if (lease !== undefined && key.endsWith(`/${lease}`)) {
      found.holders.set(name, item);
    }
  }
  return found;
}

function nameOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/'));
}

/**
 * Requests a manual run, which starts once the job has no unfinished one. Requests until then count as one.
 *
 * @returns False if the store has no record of this job, in which case nothing is written.
 */
export async function triggerJob(store: RaftdbClient, name: string, options: CallOptions = {}): Promise<boolean> {
  requireText('The name of a job', name);
  checkOptions('triggerJob', options, callNames);
  const { succeeded } = await store.txn(
    { if: [{ key: name + recordSuffix, exists: true }], then: [{ op: 'put', key: name + triggerSuffix, value: true }] },
    callOptionsOf(options),
  );
  return succeeded;
}
