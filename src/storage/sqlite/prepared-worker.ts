import type { Worker } from 'node:worker_threads';
import { startThread } from '../../platform/process/start-thread.js';
import type { WorkerSettings } from './worker-protocol.js';

/** A worker that has received no request yet. */
interface PreparedWorker {
  readonly settings: WorkerSettings;
  readonly worker: Worker;
}

/** The thread keeps few objects. A small young generation is collected often, and with it the buffers that were written. */
const youngGenerationMib = 3;

let prepared: PreparedWorker | null = null;

/** Starts the worker thread, which loads its modules and touches no data before the request to open them. */
function startWorker(settings: WorkerSettings): Worker {
  const resourceLimits = { maxYoungGenerationSizeMb: youngGenerationMib };
  return startThread('worker-host.js', import.meta.url, {
    workerData: settings,
    name: 'raftdb-storage',
    resourceLimits,
  });
}

/** Starts the worker that this process will need later. {@link takeWorker} returns it. */
export function prepareWorker(settings: WorkerSettings): Worker {
  const worker = startWorker(settings);
  prepared = { settings, worker };
  const forget = (): void => {
    if (prepared?.worker === worker) {
      prepared = null;
    }
  };
  // A worker that cannot start is forgotten: {@link takeWorker} starts another one, whose error is reported.
  worker.once('error', forget);
  worker.once('exit', forget);
  return worker;
}

/** The prepared worker if there is one for these settings, otherwise a new one. */
export function takeWorker(settings: WorkerSettings): Worker {
  if (prepared?.settings.dataDir !== settings.dataDir) {
    return startWorker(settings);
  }
  const { worker } = prepared;
  prepared = null;
  return worker;
}
