import type { Item } from '../../../../src/shared/protocol/answers.js';
import { callNames, callOptionsOf, checkOptions, requireText } from '../check-options.js';
import type { RaftdbClient } from '../client.js';
import { exactJson } from '../exact-json.js';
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
  /** Whether the run is recorded as `running`, but its replica no longer holds the lock, and so cannot record an outcome. */
  readonly lost: boolean;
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
  const { records, triggered, holders } = await findKeys(store, prefix, keysMax, reading);
  // Unlike `get`, this does not depend on the client's option `json`.
  const read = async (key: string | undefined): Promise<string | undefined> => {
    const bytes = key === undefined ? undefined : await store.getRaw(key, reading);
    return bytes && new TextDecoder().decode(bytes);
  };
  const statusOf = async (listed: Item): Promise<JobStatus[]> => {
    const name = nameOf(listed.key);
    const [text, holder = null] = await Promise.all([read(listed.key), read(holders.get(name)?.key)]);
    const { cron, timeZone, nextDueAt, lastDueAt, owedSince, run } = recordOf(text);
    const overdue = nextDueAt === null || Date.now() - Date.parse(owedSince ?? nextDueAt) > graceMs;
    const lost =
      run?.status === 'running' && (await isLost(store, { record: listed, holder: holders.get(name) }, reading));
    const record = { cron, timeZone, nextDueAt, lastDueAt, owedSince, run };
    return text === undefined ? [] : [{ name, ...record, holder, triggered: triggered.has(name), overdue, lost }];
  };
  const jobs: JobStatus[] = [];
  while (records.length > 0) {
    jobs.push(...(await Promise.all(records.splice(0, concurrentJobsMax).map(statusOf))).flat());
  }
  return jobs;
}

/** The keys at one revision, without their values. */
interface JobKeys {
  readonly records: Item[];
  readonly triggered: Set<string>;
  /** By the name of the lock. */
  readonly holders: Map<string, Item>;
}

/** Reads no values, because other keys under the prefix can be large. */
async function findKeys(store: RaftdbClient, prefix: string, keysMax: number, options: ReadOptions): Promise<JobKeys> {
  const found: JobKeys = { records: [], triggered: new Set(), holders: new Map() };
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
 * Whether a job was running without its lock at the revision of the listing. A replica records the start and the outcome of an attempt
 * while it holds the lock, so a holder that is newer than the record is not the one that made it.
 */
async function isLost(
  store: RaftdbClient,
  { record, holder }: { readonly record: Item; readonly holder: Item | undefined },
  options: ReadOptions,
): Promise<boolean> {
  if (holder !== undefined && holder.createRevision < record.modRevision) {
    return false;
  }
  // The run may have started after the listing, so the status counts only together with its revision.
  const item = await store.getItem(record.key, options);
  return (
    item?.modRevision === record.modRevision && recordOf(exactJson.stringify(item.value)).run?.status === 'running'
  );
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
