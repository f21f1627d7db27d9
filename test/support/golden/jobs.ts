import { once } from 'node:events';
import { RaftdbClient, triggerJob } from 'raftdb-client';
import { Deferred } from '../../../src/shared/lib/deferred.js';
import type { parts } from './level-6.js';
import type { NamedNode } from './named-nodes.js';
import type { Texts } from './story.js';

type Part = (typeof parts)[number];

export const jobOptions = { cron: '0 2 29 2 *', timeZone: 'Europe/Berlin', retryMs: 1, value: 'replica-1' } as const;

export function jobName(part: Part): string {
  return `jobs/${part}`;
}

/**
 * Lets the built client leave an unfinished job: the first attempt of a manual run has failed, a shutdown has
 * interrupted the second, and another run is requested.
 */
export async function writeJob(node: NamedNode, texts: Texts, part: Part): Promise<void> {
  const name = jobName(part);
  const store = new RaftdbClient(node.clientOptions);
  const shutdown = new AbortController();
  const repeated = new Deferred<void>();
  try {
    const options = { ...jobOptions, signal: shutdown.signal, onError: () => undefined };
    const job = store.schedule(name, options, async ({ signal }, { attempt }) => {
      if (attempt > 1) {
        repeated.resolve();
        await once(signal, 'abort');
      }
      throw new Error('The report is not finished.');
    });
    await node.until(() => triggerJob(store, name), 'recording the job');
    await repeated.promise;
    await triggerJob(store, name);
    shutdown.abort();
    await job;
    for await (const { key, value } of store.list(`${name}/`)) {
      texts.set(key, JSON.stringify(value));
    }
  } finally {
    await store.close();
  }
}
