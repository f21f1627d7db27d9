import type { Workload } from '../run.js';
import { startBranches } from './branches.js';
import { startBursts } from './bursts.js';
import { startCarelessHolder } from './careless-holder.js';
import { startConfiguration } from './configuration.js';
import { startCounters } from './counters.js';
import { startFailover } from './failover.js';
import { startIncrements } from './increments.js';
import { startJobs } from './jobs.js';
import { startPastReads } from './past-reads.js';
import { startPermits } from './permits.js';
import type { Program } from './program.js';
import { startReading } from './reading.js';
import { startRegistry } from './registry.js';
import { startRetryingHolder } from './retrying-holder.js';
import { startScheduledJobs } from './scheduled-jobs.js';
import { startSeries } from './series.js';
import { startTransfers } from './transfers.js';
import { startVault } from './vault.js';
import { startWriting } from './writing.js';

/** What each program starts. */
export const tasksOf: Readonly<Record<Workload, readonly ((program: Program) => void)[]>> = {
  single: [startWriting, startReading, startJobs],
  mixed: [startWriting, startReading, startJobs, startBursts],
  bursts: [startWriting, startBursts],
  services: [startWriting, startRegistry, startConfiguration, startCounters, startSeries],
  transfers: [startWriting, startTransfers, startBranches, startCarelessHolder, startRetryingHolder],
  failover: [startFailover],
  jobs: [startWriting, startScheduledJobs],
  semaphore: [startWriting, startPermits],
  counters: [startWriting, startIncrements],
  erasures: [startWriting, startVault, startPastReads],
};
