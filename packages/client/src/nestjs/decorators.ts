import { durationMs } from '../duration.js';
import type { JobOptions, JobWork } from '../jobs/schedule-options.js';
import { DUTIES, dutiesOf } from './coordination.js';
import type { Duty, KeyChangeOptions } from './coordination.js';
import { markJob } from './job-methods.js';
import type { WithLockOptions } from './locked-calls.js';
import { metadata } from './metadata.js';
import { wrapMethod } from './wrap-method.js';
import type { AsyncMethodDecorator } from './wrap-method.js';

/** Names a lock by the arguments of the call. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- the arguments are those of the user's method
export type LockName = string | ((...args: any[]) => string);

/** Decorates methods that take the arguments of a job, or fewer. */
export type JobDecorator = <Method extends JobWork>(
  target: object,
  name: string,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

/**
 * One replica calls the method at the times of a cron expression, as `RaftdbClient.schedule` does. A run that was interrupted or
 * missed is made up, and a failed one is retried. The method is not wrapped, so a direct call is an ordinary one.
 *
 * ```ts
 * @Job('jobs/report', { cron: '0 2 * * *', timeZone: 'UTC' })
 * async sendReport(held: HeldLock, { dueAt }: JobRun) {}
 * ```
 */
export function Job(name: string, options: JobOptions): JobDecorator {
  return (target, key) => {
    markJob(target, key, { name, options });
  };
}

/** The method runs under a lock: one call at a time, in all applications together. {@link heldLock} gives the lock to the method. */
export function WithLock(name: LockName, options: WithLockOptions = {}): AsyncMethodDecorator {
  const { ttl, oncePer } = options;
  checkTimes({ ttl, oncePer });
  return wrapMethod((coordination, call) =>
    coordination.locks.run(typeof name === 'string' ? name : name(...call.args), options, call),
  );
}

/** The method does nothing and returns undefined unless this application leads in the election `name`, in which it takes part. */
export function LeaderOnly(name: string, { ttl }: { readonly ttl?: string } = {}): AsyncMethodDecorator {
  checkTimes({ ttl });
  const election = { name, ttl };
  const wrap = wrapMethod((coordination, call) => coordination.ifLeading(election, call));
  return (target, key, descriptor) => {
    wrap(target, key, descriptor);
    note(descriptor, { kind: 'leader', ...election });
  };
}

/**
 * The method hears of every change of the keys that begin with `prefix`, one after the other, as a {@link KeyChange}. Each application
 * hears of all changes.
 */
export function OnKeyChange(prefix: string, options: KeyChangeOptions = {}): MethodDecorator {
  return (_target, _key, descriptor) => {
    note(descriptor, { kind: 'changes', prefix, options });
  };
}

/** A job of the night would find out at night. */
function checkTimes(times: Readonly<Record<string, string | undefined>>): void {
  for (const [name, time] of Object.entries(times)) {
    if (time !== undefined) {
      durationMs(name, time);
    }
  }
}

function note(descriptor: PropertyDescriptor, duty: Duty): void {
  const method = descriptor.value as object;
  metadata.defineMetadata(DUTIES, [...dutiesOf(method), duty], method);
}
