import type { System } from '../systems/system.js';
import { Api } from './api.js';
import type { Entry, Folder } from './inputs.js';
import type { Program } from './program.js';

/** A cluster of raftdb or etcd, with the plain requests that prepare and check a job. Reads are consistent. */
export abstract class Store {
  /** The leader, as of the last {@link prepare}. */
  rest = new Api('');
  /** raftctl or etcdctl, aimed at that leader. */
  abstract readonly ctl: Program;
  abstract readonly name: string;
  abstract readonly system: System;
  private readonly filled = new Set<Folder>();

  /** Finds the leader, and writes those of the folders that it has not written before. */
  async prepare(folders: readonly Folder[]): Promise<void> {
    const [leader = ''] = await this.system.urls();
    this.rest = new Api(leader);
    for (const folder of folders.filter((each) => !this.filled.has(each))) {
      await this.fill(folder.entries);
      this.filled.add(folder);
    }
  }

  abstract get(key: string): Promise<unknown>;
  abstract put(key: string, value: string): Promise<{ readonly revision: number }>;
  abstract fill(entries: readonly Entry[]): Promise<void>;
  abstract count(prefix: string): Promise<number>;
  /** @returns The number of keys that it deleted. */
  abstract clear(prefix: string): Promise<number>;

  stop(): Promise<void> {
    return this.system.stop();
  }
}
