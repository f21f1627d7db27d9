import type { Item } from '../../../../src/shared/protocol/answers.js';
import type { RaftdbClient } from '../client.js';
import { exactJson } from '../exact-json.js';
import type { ReadOptions } from '../reader.js';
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

export interface JobAtRevision extends JobStatus {
  /** The status is at least as new as the record of this revision. */
  readonly revision: number;
}

/** The keys of one job. The holder was read together with the record, or after it. */
interface JobKeys {
  readonly name: string;
  readonly record: Pick<Item, 'key' | 'modRevision'>;
  readonly holder: Pick<Item, 'key' | 'createRevision'> | undefined;
  readonly triggered: boolean;
}

/** Reads one job, at a cost that does not depend on other keys, also those under its name. Null if it has no record. */
export async function readJob(
  store: RaftdbClient,
  name: string,
  options: Pick<ReadOptions, 'level' | 'signal'> = {},
): Promise<JobAtRevision | null> {
  const record = await store.getItem(name + recordSuffix, options);
  if (record === undefined) {
    return null;
  }
  const [{ value: lock }, trigger] = await Promise.all([
    store.locks(`${name}/`, { ...options, pageSize: 1 }).next(),
    store.getItem(name + triggerSuffix, options),
  ]);
  const holder = lock?.name === name ? { key: `${name}/${lock.lease}`, createRevision: lock.fence } : undefined;
  const job = await statusOf(store, { name, record, holder, triggered: trigger !== undefined }, options);
  return job && { ...job, revision: record.modRevision };
}

/** Reads the values of a job's keys. Null if its record is gone by now. */
export async function statusOf(
  store: RaftdbClient,
  keys: JobKeys,
  options: ReadOptions,
  graceMs = 3_600_000,
): Promise<JobStatus | null> {
  // Unlike `get`, this does not depend on the client's option `json`.
  const read = async (key: string | undefined): Promise<string | undefined> => {
    const bytes = key === undefined ? undefined : await store.getRaw(key, options);
    return bytes && new TextDecoder().decode(bytes);
  };
  const [text, holder = null] = await Promise.all([read(keys.record.key), read(keys.holder?.key)]);
  if (text === undefined) {
    return null;
  }
  const { name, triggered } = keys;
  const { cron, timeZone, nextDueAt, lastDueAt, owedSince, run } = recordOf(text);
  const overdue = nextDueAt === null || Date.now() - Date.parse(owedSince ?? nextDueAt) > graceMs;
  const lost = run?.status === 'running' && (await isLost(store, keys, options));
  return { name, cron, timeZone, nextDueAt, lastDueAt, owedSince, run, holder, triggered, overdue, lost };
}

/**
 * Whether a job was running without its lock when its keys were read. A replica records the start and the outcome of an attempt
 * while it holds the lock, so a holder that is newer than the record is not the one that made it.
 */
async function isLost(store: RaftdbClient, { record, holder }: JobKeys, options: ReadOptions): Promise<boolean> {
  if (holder !== undefined && holder.createRevision < record.modRevision) {
    return false;
  }
  // The run may have started since then, so the status counts only together with its revision.
  const item = await store.getItem(record.key, options);
  return (
    item?.modRevision === record.modRevision && recordOf(exactJson.stringify(item.value)).run?.status === 'running'
  );
}
