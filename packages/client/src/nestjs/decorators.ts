import { durationMs } from '../duration.js';
import type { JobOptions, JobWork } from '../jobs/schedule-options.js';
import { DUTIES, dutiesOf } from './coordination.js';
import type { Duty, KeyChangeOptions } from './coordination.js';
import { markJob } from './job-methods.js';
import type { WithLockOptions } from './locked-calls.js';
import { metadata } from './metadata.js';
import { wrapMethod } from './wrap-method.js';
import type { AsyncMethodDecorator } from './wrap-method.js';

/** The name of a lock, or a function that derives it from the arguments of the call. */
// oxlint-disable-next-line typescript/no-explicit-any -- the arguments are those of the user's method
export type LockName = string | ((...args: any[]) => string);

/** Decorates methods that take the arguments of a job, or fewer. */
export type JobDecorator = <Method extends JobWork>(
  target: object,
  name: string,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

/**
 * Runs the method on one replica at the times of a cron expression, as {@link RaftdbClient.schedule} does. The method
 * is not wrapped, so a direct call is an ordinary one.
 *
 * It needs a singleton provider or controller, and no `ScheduleModule`. A request-scoped `useFactory` provider has no
 * instance at startup, so its job is not found and never runs. Nor does that of a lazy module, which logs a warning. A
 * job can run as soon as all `onModuleInit` hooks have finished.
 *
 * The application does not start if two jobs have the same name, an option is invalid, or the method also has `@Cron`,
 * `@Interval`, `@Timeout`, `@WithLock`, `@LeaderOnly` or a route.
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

/**
 * Runs one call of the method at a time across all replicas. The method must return a Promise, and gets its lock from
 * {@link heldLock}. If a replica crashes, its lock expires after the option `ttl`, by default 30 seconds.
 */
export function WithLock(name: LockName, options: WithLockOptions = {}): AsyncMethodDecorator {
  const { ttl, oncePer } = options;
  checkTimes({ ttl, oncePer });
  return wrapMethod((coordination, call) =>
    coordination.locks.run(typeof name === 'string' ? name : name(...call.args), options, call),
  );
}

/**
 * Makes the replica take part in the election `name`, and runs the method only while it leads. Otherwise the method
 * returns undefined, also in an outage and at shutdown. It must return a Promise.
 *
 * If the leader crashes, another replica takes over after `ttl`, by default `30s`. Choose it as for
 * {@link LockOptions}.
 */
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
 * Calls the method with a {@link KeyChange} for every change of the keys that begin with `prefix`, one at a time. Every
 * replica receives all changes.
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
