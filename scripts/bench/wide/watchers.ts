import type { RaftdbClient, WatchOptions } from '../../../packages/client/src/index.js';
import type { Change } from '../../../src/shared/protocol/answers.js';
import type { Api } from './api.js';
import { fromBase64 } from './etcd-store.js';
import type { EtcdResponse, EtcdStore } from './etcd-store.js';

/** Opens a watch that passes on the values of its events. Resolves once it is open, with a function that closes it. */
export type Watcher = (onValues: (values: readonly unknown[]) => void) => Promise<() => void>;

export function restWatcher(api: Api, query: string): Watcher {
  return (onValues) =>
    api.lines('GET', `/watch?${query}`, undefined, (line) => {
      if (line.startsWith('data:')) {
        onValues(valuesOf((JSON.parse(line.slice('data:'.length)) as { changes?: Change[] }).changes ?? []));
      }
    });
}

/** @param options - Must cause a first event, as `initial` does. */
export function clientWatcher(client: RaftdbClient, options: WatchOptions): Watcher {
  return (onValues) =>
    new Promise((resolve, reject) => {
      const stop = new AbortController();
      const follow = async (): Promise<void> => {
        for await (const event of client.watch({ ...options, signal: stop.signal })) {
          resolve(stop.abort.bind(stop));
          if (event.type === 'change' || event.type === 'present') {
            onValues(event.type === 'change' ? valuesOf(event.changes) : event.items.map(({ value }) => value));
          }
        }
      };
      follow().catch(reject);
    });
}

/** @param request - The fields of a `create_request`. */
export function etcdWatcher({ rest }: EtcdStore, request: object): Watcher {
  return (onValues) =>
    rest.lines('POST', '/v3/watch', { create_request: request }, (line) => {
      onValues(((JSON.parse(line) as EtcdResponse).result?.events ?? []).map(({ kv }) => fromBase64(kv.value)));
    });
}

function valuesOf(changes: readonly Change[]): unknown[] {
  return changes.map((change) => (change.type === 'put' ? change.value : undefined));
}
