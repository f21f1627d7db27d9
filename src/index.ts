import { EmbeddedNode } from './raftd/embedded/embedded-node.js';
import type { StartOptions } from './raftd/embedded/start-options.js';

export type { StartOptions } from './raftd/embedded/start-options.js';

/** A node that runs inside this program. */
export interface RunningNode {
  /** Its name in the cluster. */
  readonly id: string;
  /** Its HTTP address: `http://host:port`, without a slash at the end. */
  readonly url: string;
  /** Resolves if the node fails, with the reason. The node stops by itself then. */
  readonly whenFailed: Promise<Error>;
  /** Transfers leadership, answers open requests and closes the data. May be called more than once. */
  stop(): Promise<void>;
}

/**
 * Starts a node inside this program. Resolves when the node can answer requests.
 *
 * ```ts
 * const first = await startNode();
 * const second = await startNode({ join: first.url });
 * await fetch(`${second.url}/key/foo`, { method: 'PUT', body: '"bar"' });
 * await Promise.all([first.stop(), second.stop()]);
 * ```
 *
 * Without options, the node bootstraps a cluster of its own on free ports of 127.0.0.1. Its id contains its port, and its data are in
 * a temporary folder that is removed when it stops. With `dataDir` the data stay, and the default id is the host name. Only errors are
 * logged, unless `logLevel` is given.
 *
 * Several nodes can run in one process. None of them handles signals, reads the variables of the process or ends it.
 *
 * @throws SettingsError for a wrong option, otherwise the reason why the node cannot start. A node that fails leaves nothing behind.
 */
export async function startNode(options: StartOptions = {}): Promise<RunningNode> {
  const node = await EmbeddedNode.start(options);
  return { id: node.id, url: node.url, whenFailed: node.whenFailed, stop: () => node.stop() };
}
