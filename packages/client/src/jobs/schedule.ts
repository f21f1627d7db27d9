import type { BackgroundLoop } from '../lifetime/background-loop.js';
import { callBack } from '../lifetime/call-back.js';
import { elect } from '../locking/election.js';
import type { Election } from '../locking/election.js';
import type { ClientParts } from '../reader.js';
import { isInterruption, isWrongSite } from '../requests/verdict.js';
import { warn } from '../warnings.js';
import { errorTextOf } from './error-text.js';
import { JobTerm } from './job-term.js';
import { rulesOf } from './schedule-options.js';
import type { JobWork, ScheduleOptions } from './schedule-options.js';

/** See `RaftdbClient.schedule`. A job is an election that no error ends. */
export function schedule(client: ClientParts, name: string, options: ScheduleOptions, work: JobWork): Election {
  const { requester, keyNames } = client;
  const { lifecycle, format } = requester;
  const { value, ...rules } = rulesOf(name, options, { nowMs: lifecycle.runtime.dateMs(), format });
  if (typeof work !== 'function') {
    throw new TypeError('The last argument of schedule must be the function to run.');
  }
  let loop: BackgroundLoop | undefined;
  const warnOf = (error: unknown): void => {
    warn(`The job ${JSON.stringify(name)} reports an error: ${errorTextOf(error)}`);
  };
  // A proxy's refusal is retried as often as an outage, so only the first is reported.
  const warnUnlessOutage = (error: unknown): void => {
    if (!isInterruption(error) || (isWrongSite(error) && loop?.isErrorNew === true)) {
      warnOf(error);
    }
  };
  const onFailure = (error: unknown): void => {
    callBack((options.onError ?? warnOf).bind(null, error));
  };
  const { onError = warnUnlessOutage, signal, ttl, disabled } = options;
  const campaign = lifecycle.runJob(disabled === true ? AbortSignal.abort() : signal, (scope) => {
    loop = options.loop ?? lifecycle.startLoop(scope, { kind: 'election', name, isPersistent: true, onError });
    const job = { ...client, scope, loop, rules, work, onFailure };
    const candidate = { name: keyNames.full(name), keyNames, scope, loop, ttl, value };
    return elect(requester, candidate, (held) => new JobTerm(job, held).run());
  });
  return Object.defineProperty(campaign, 'status', { get: () => loop?.status });
}
