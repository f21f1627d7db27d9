import { callNames, callOptionsOf, checkOptions, requireText } from '../check-options.js';
import type { RaftdbClient } from '../client.js';
import type { ReadOptions } from '../reader.js';
import type { CallOptions } from '../requests/call.js';
import { recordOf, recordSuffix, triggerSuffix } from './job-record.js';
import type { JobRecord } from './job-record.js';

/** A job as `raftctl jobs` shows it. If its key has no valid record, `nextDueAt` is null. */
export interface JobStatus extends JobRecord {
  readonly name: string;
  /** The `value` of the replica that holds the job's lock, as text; null if none does. */
  readonly holder: string | null;
  /** Whether a manual run was requested, and has not started yet. */
  readonly triggered: boolean;
  /** Whether a run has been due for longer than `graceMs` without a success, or the record is invalid. */
  readonly overdue: boolean;
}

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
  const { graceMs = 3_600_000, keysMax = Infinity, ...reading } = options;
  const { names, triggered, holderKeys } = await findKeys(store, prefix, keysMax, reading);
  // Unlike `get`, this does not depend on the client's option `json`.
  const read = async (key: string | undefined): Promise<string | undefined> => {
    const bytes = key === undefined ? undefined : await store.getRaw(key, reading);
    return bytes && new TextDecoder().decode(bytes);
  };
  const statusOf = async (name: string): Promise<JobStatus[]> => {
    const [text, holder = null] = await Promise.all([read(name + recordSuffix), read(holderKeys.get(name))]);
    const { cron, timeZone, nextDueAt, lastDueAt, owedSince, run } = recordOf(text);
    const overdue = nextDueAt === null || Date.now() - Date.parse(owedSince ?? nextDueAt) > graceMs;
    const record = { cron, timeZone, nextDueAt, lastDueAt, owedSince, run };
    return text === undefined ? [] : [{ name, ...record, holder, triggered: triggered.has(name), overdue }];
  };
  const jobs: JobStatus[] = [];
  while (names.length > 0) {
    jobs.push(...(await Promise.all(names.splice(0, concurrentJobsMax).map(statusOf))).flat());
  }
  return jobs;
}

interface JobKeys {
  readonly names: string[];
  readonly triggered: Set<string>;
  /** By the name of the lock. */
  readonly holderKeys: Map<string, string>;
}

/** Reads no values, because other keys under the prefix can be large. */
async function findKeys(store: RaftdbClient, prefix: string, keysMax: number, options: ReadOptions): Promise<JobKeys> {
  const found: JobKeys = { names: [], triggered: new Set(), holderKeys: new Map() };
  let count = 0;
  for await (const { key, lease } of store.list(prefix, { ...options, keysOnly: true })) {
    count += 1;
    if (count > keysMax) {
      throw new RangeError(`More than ${keysMax} keys begin with this prefix. Use a longer one.`);
    }
    const name = key.slice(0, key.lastIndexOf('/'));
    if (key.endsWith(recordSuffix)) {
      found.names.push(name);
    } else if (key.endsWith(triggerSuffix)) {
      found.triggered.add(name);
    } else if (lease !== undefined && key.endsWith(`/${lease}`)) {
      found.holderKeys.set(name, key);
    }
  }
  return found;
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
