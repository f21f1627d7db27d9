/** What the bundled server uses of `node:perf_hooks`. */
import { performance as shared } from 'node:perf_hooks';

export { createHistogram } from 'node:perf_hooks';

/** Fake timers replace `now` on the object, and leave its prototype alone. */
const prototype = Object.getPrototypeOf(shared) as typeof shared;

export const performance: Pick<typeof shared, 'now' | 'nodeTiming' | 'timeOrigin'> = {
  now: prototype.now.bind(shared),
  nodeTiming: shared.nodeTiming,
  timeOrigin: shared.timeOrigin,
};
