import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { withinTime } from '../../consensus/callers/within-time.js';
import { startThread } from '../../platform/process/start-thread.js';
import type { Candidate, Compilation, Engine, EngineRequest, Verdict } from './engine.js';

const checkMsMax = 1000;

/** `--max-old-space-size` overrides the limit of the old generation, so the evaluator bounds its memory too. */
const resourceLimits = { maxYoungGenerationSizeMb: 3, maxOldGenerationSizeMb: 96 };

/** Evaluates schemas in a thread, which starts with the first call and is replaced after one that exceeds a limit. */
export class ThreadEngine implements Engine {
  private worker: Worker | null = null;

  compile(schema: string, limitMs: number): Promise<Compilation | null> {
    return this.call({ schema }, limitMs);
  }

  check(schema: string, candidates: readonly Candidate[]): Promise<readonly Verdict[] | null> {
    return this.call({ schema, candidates }, checkMsMax);
  }

  async close(): Promise<void> {
    const { worker } = this;
    this.worker = null;
    await worker?.terminate();
  }

  private async call<Response>(request: EngineRequest, limitMs: number): Promise<Response | null> {
    const worker = this.worker ?? (await this.start());
    worker.postMessage(request);
    const arrival = once(worker, 'message').then(
      ([response]) => response as Response,
      () => null,
    );
    // After a stall of this thread, timers run before the messages that have arrived meanwhile.
    const response = (await withinTime(arrival, limitMs)) ?? (await Promise.race([arrival, nextTurn(null)]));
    if (response === null) {
      await this.close();
    }
    return response;
  }

  private async start(): Promise<Worker> {
    const worker = startThread('validation-worker.js', import.meta.url, { name: 'raftdb-validation', resourceLimits });
    this.worker = worker;
    worker.on('error', () => {
      if (this.worker === worker) {
        this.worker = null;
      }
    });
    await once(worker, 'message');
    return worker;
  }
}
