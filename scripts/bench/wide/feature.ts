import type { Build } from './build.js';
import type { EtcdStore } from './etcd-store.js';
import type { Folder } from './inputs.js';
import type { Job } from './job.js';
import type { Pace } from './turns.js';

/** Prepares the job by which one interface of a store uses a feature. */
export type Way<Store = Build> = (store: Store) => Job | Promise<Job>;

export interface Feature {
  readonly name: string;
  readonly pace: Pace;
  /** The first release that has it, if a supported one does not. */
  readonly since?: string;
  /** Written to each store before the first feature that needs them. No way may change them. */
  readonly needs?: readonly Folder[];
  /** Prepares what the ways of one build share. @returns A function that removes it. */
  readonly setUp?: (build: Build) => Promise<() => unknown>;
  /** By name. A way without a reference has no row, and serves only as the reference of others. */
  readonly ways: Readonly<Record<string, Way>>;
  readonly etcd?: Readonly<Partial<Record<'gateway' | 'etcdctl', Way<EtcdStore>>>>;
  /** The reference of each way that does not have the usual one. */
  readonly against?: Readonly<Record<string, string>>;
}

export interface Row {
  readonly name: string;
  readonly way: string;
  readonly reference: string;
  /** The way of etcd that does the same, if it has one. */
  readonly etcdWay: string | undefined;
}

/** For each interface, the first of these that the feature has. */
const usualReferences: Readonly<Record<string, readonly string[]>> = {
  REST: ['gateway'],
  client: ['REST'],
  proxy: ['REST'],
  raftctl: ['etcdctl', 'start + REST'],
};

export function rowsOf({ name, ways, etcd = {}, against = {} }: Feature): Row[] {
  return Object.keys(ways).flatMap((way) => {
    const reference = against[way] ?? usualReferences[way]?.find((each) => each in ways || each in etcd);
    const peer = way === 'raftctl' ? 'etcdctl' : 'gateway';
    const etcdWay = peer in etcd ? peer : undefined;
    return reference === undefined ? [] : [{ name: `${name}, ${way}`, way, reference, etcdWay }];
  });
}

/** @param version - Of a build, such as `0.10.0`. */
export function isInVersion({ since = '0' }: Pick<Feature, 'since'>, version: string): boolean {
  return version.localeCompare(since, 'en', { numeric: true }) >= 0;
}
