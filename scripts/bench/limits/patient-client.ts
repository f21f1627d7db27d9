import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../test/support/eventually.js';
import type { BenchRequest } from '../load/requests.js';
import { urlOf } from '../systems/raftdb.js';
import type { RaftdbCluster } from '../systems/raftdb.js';

/** How long one request is retried, in milliseconds. */
const PATIENCE_MS = 120_000;

interface Reply {
  readonly status: number;
  readonly text: string;
}

/** A client of the first node that retries after transient errors. All its requests must be safe to repeat. */
export class PatientClient {
  readonly url: string;
  retries = 0;

  constructor(private readonly cluster: RaftdbCluster) {
    this.url = urlOf(cluster.node('node01'));
  }

  /** @throws Error when a node has ended, or the status is neither 200 nor `tolerated`. */
  async send({ method, path, body }: BenchRequest, tolerated = 200): Promise<Reply> {
    let last: Reply = { status: 0, text: '' };
    const failure = (): string => `${method} ${path} got ${last.status}: ${last.text.trim()}`;
    const attempt = async (): Promise<Reply | null> => {
      await this.cluster.requireRunning();
      last = await fetch(this.url + path, { method, body, signal: AbortSignal.timeout(PATIENCE_MS) })
        .then(readAndBackOff)
        .catch((error: unknown) => ({ status: 0, text: String(error) }));
      const isTransient = [0, 408, 503, 504].includes(last.status);
      this.retries += Number(isTransient);
      return isTransient ? null : last;
    };
    const reply = await eventually(attempt, { timeoutMs: PATIENCE_MS, intervalMs: 100, failure });
    if (reply.status !== 200 && reply.status !== tolerated) {
      throw new Error(failure());
    }
    return reply;
  }

  async get<Body>(path: string): Promise<Body> {
    return JSON.parse((await this.send({ method: 'GET', path, body: null })).text) as Body;
  }
}

/** Resolves when the node may be asked again. */
async function readAndBackOff(response: Response): Promise<Reply> {
  const reply = { status: response.status, text: await response.text() };
  if (reply.status === 503) {
    await pause(Number(response.headers.get('retry-after')) * 1000);
  }
  return reply;
}
