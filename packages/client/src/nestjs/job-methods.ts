import type { JobOptions, JobWork } from '../jobs/schedule-options.js';
import { IS_WRAPPED, metadata, ROUTE_METHOD, SCHEDULER_TYPE } from './metadata.js';

/** A provider or controller of the application. */
export interface Provided {
  readonly instance: Readonly<Record<string, unknown>>;
  readonly methodNames: readonly string[];
  /** Otherwise there is no instance yet that could be called, only one with the methods of the class. */
  readonly isSingleton: boolean;
}

/** The arguments of `@Job`. */
interface JobMark {
  readonly name: string;
  readonly options: JobOptions;
}

export interface JobMethod extends JobMark {
  /** The method with its class: `Reports.send`. */
  readonly who: string;
  readonly work: JobWork;
}

/** Metadata key of a method's {@link JobMark}s. They belong to its name, because another decorator may replace the function. */
const JOBS = 'raftdb-client/nestjs/jobs';

/** By their metadata keys: the decorators that would call a job's method without its lock, or wait for another one. */
const conflicts = {
  [SCHEDULER_TYPE]: '@Cron, @Interval or @Timeout. Remove that decorator: @Job has its own schedule',
  [IS_WRAPPED]: '@WithLock or @LeaderOnly. Remove that decorator: @Job has its own lock',
  [ROUTE_METHOD]: 'a route. Let another method handle the route, and start the job with triggerJob()',
};

export function markJob(prototype: object, method: string, mark: JobMark): void {
  if (typeof prototype === 'function') {
    throw new TypeError(`${prototype.name}.${method} has @Job, so it must not be static.`);
  }
  const marks = (metadata.getOwnMetadata(JOBS, prototype, method) ?? []) as readonly JobMark[];
  metadata.defineMetadata(JOBS, [...marks, mark], prototype, method);
}

export function isJob(instance: object, method: string): boolean {
  return metadata.getMetadata(JOBS, instance, method) !== undefined;
}

/** @throws TypeError for a method that cannot be a job. */
export function jobMethodsOf({ instance, methodNames, isSingleton }: Provided): JobMethod[] {
  return methodNames.flatMap((method) => {
    const marks = metadata.getMetadata(JOBS, instance, method) as readonly JobMark[] | undefined;
    if (marks === undefined) {
      return [];
    }
    const who = `${instance.constructor.name}.${method}`;
    if (!isSingleton) {
      throw new TypeError(`${who} has @Job, so its class must be a singleton without request-scoped dependencies.`);
    }
    for (const [key, conflict] of Object.entries(conflicts)) {
      if (metadata.getMetadata(key, instance[method] as object) !== undefined) {
        throw new TypeError(`${who} combines @Job with ${conflict}.`);
      }
    }
    // The method is looked up for each run, so that a test can spy on it.
    const work: JobWork = (held, run) => (instance[method] as JobWork).call(instance, held, run);
    return marks.map((mark) => ({ ...mark, who, work }));
  });
}
