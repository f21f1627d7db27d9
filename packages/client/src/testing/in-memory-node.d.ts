import type { Duplex } from 'node:stream';

/** Of src/raftd/embedded/in-memory-node.ts, which the build of this package takes from the build of the server. */
export declare class InMemoryNode {
  static start(): Promise<InMemoryNode>;
  connect(): Duplex;
  skip(ms: number): Promise<void>;
  stop(): Promise<void>;
}
