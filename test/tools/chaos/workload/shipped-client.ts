import { hasCode, RaftdbClient, RaftdbError } from '../../../../packages/client/src/index.js';
import type { AttemptReport } from '../../../../packages/client/src/index.js';
import type { Operation, Outcome, WriteCondition, WriteOutput } from '../../linearizability/index.js';
import type { Client } from './client.js';
import type { Observation } from './observation.js';
import type { Level } from './reads.js';
import { nameOfValue } from './values.js';

/** The note of the summary that counts the batches with a response. */
export const batchesNote = 'batches';

/** A call outlasts an election, so that batches are repeated at another leader. */
const limits = { timeoutMs: 5000, attemptMs: 1500 };

export interface ShippedWrite {
  readonly op: 'put' | 'delete';
  readonly key: string;
  readonly condition: WriteCondition;
  readonly signal: AbortSignal | undefined;
}

/** Records the calls of `raftdb-client`, which combines concurrent ones into batches. It uses the links of a client of the workload. */
export class ShippedClient {
  private current: { readonly endpoints: string; readonly store: RaftdbClient } | null = null;
  private calls = 0;

  constructor(private readonly client: Client) {}

  /** @returns The key's revision; null if there is no key or no response. */
  async read(key: string, level: Level): Promise<number | null> {
    const base = { ...this.begin(), op: 'get', key, level } as const;
    try {
      const item = await this.store().getItem<string>(key, { level });
      const output =
        item === undefined ? { value: null } : { value: nameOfValue(item.value), revision: item.modRevision };
      this.record({ ...base, end: performance.now(), outcome: 'ok', output }, 'ok');
      return item?.modRevision ?? null;
    } catch (error) {
      this.record({ ...base, end: performance.now(), outcome: 'fail' }, String(error));
      return null;
    }
  }

  async write({ op, key, condition, signal }: ShippedWrite): Promise<Outcome> {
    const value = this.client.nextWriteName();
    const base = { ...this.begin(), key };
    const asked = op === 'put' ? { ...base, op, input: { value, ...condition } } : { ...base, op, input: condition };
    const options = { signal, ifRevision: condition.ifNoneMatch === undefined ? condition.ifMatch : 0 };
    const ended = this.client.parts.recorder.begin(observed({ ...asked, end: null, outcome: 'unknown' }, []));
    try {
      const store = this.store();
      const output: WriteOutput =
        op === 'put'
          ? await store.put(key, value, options)
          : await store.delete(key, options).then(({ revision, deleted }) => ({ revision, deleted: deleted === 1 }));
      this.record({ ...asked, end: performance.now(), outcome: 'ok', output }, 'ok');
      return 'ok';
    } catch (error) {
      const outcome = outcomeOf(error);
      this.record({ ...asked, end: performance.now(), outcome }, String(error));
      return outcome;
    } finally {
      ended();
    }
  }

  close(): void {
    void this.current?.store.close();
  }

  /** A change of the members takes a new client. */
  private store(): RaftdbClient {
    const { linkName, parts } = this.client;
    const endpoints = parts.cluster.nodes.map((node) => `localhost:${parts.cluster.clientPort(linkName, node)}`).join();
    if (this.current?.endpoints !== endpoints) {
      this.close();
      const { token, access } = parts.cluster.plan.site;
      const options = { ...limits, endpoints, token, tls: access.tls, onAttempt: this.count.bind(this) };
      this.current = { endpoints, store: new RaftdbClient(options) };
    }
    return this.current.store;
  }

  private count({ route, status, attempt }: AttemptReport): void {
    if (route === 'batch' && status === 200) {
      this.client.parts.recorder.note(attempt === 1 ? batchesNote : 'repeated batches');
    }
  }

  /** Concurrent calls are different processes of the history. */
  private begin(): { readonly process: string; readonly start: number } {
    this.calls += 1;
    return { process: `${this.client.linkName}.call${this.calls}`, start: performance.now() };
  }

  private record(operation: Operation, answer: string): void {
    this.client.parts.recorder.add(observed(operation, [answer]));
  }
}

function observed(operation: Operation, answers: readonly string[]): Observation {
  return { operation, incarnation: -1, storeRevision: null, idempotencyKey: null, answers };
}

function outcomeOf(error: unknown): Outcome {
  if (!(error instanceof RaftdbError) || error.mayHaveHappened) {
    return 'unknown';
  }
  return hasCode(error, 'CONDITION_FAILED') ? 'refused' : 'fail';
}
