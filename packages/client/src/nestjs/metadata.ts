/** Of `reflect-metadata`, which Nest loads. */
interface Metadata {
  getMetadataKeys(target: object): unknown[];
  getMetadata(key: unknown, target: object, property?: string | symbol): unknown;
  getOwnMetadata(key: unknown, target: object, property?: string | symbol): unknown;
  defineMetadata(key: unknown, value: unknown, target: object, property?: string | symbol): void;
}

export const metadata = Reflect as unknown as Metadata;

/** Metadata key under which `@Get`, `@Post` and the like store the HTTP method of a route. */
export const ROUTE_METHOD = 'method';

/** Metadata key that `@Cron`, `@Interval` and `@Timeout` set on a method. */
export const SCHEDULER_TYPE = 'SCHEDULER_TYPE';

/** Metadata key that `@WithLock` and `@LeaderOnly` set on a method. */
export const IS_WRAPPED = 'raftdb-client/nestjs/wrapped';

/** Decorators such as `@Cron` leave their metadata on the function, so one that replaces it must carry that over. */
export function copyMetadata(from: object, to: object): void {
  for (const key of metadata.getMetadataKeys(from)) {
    metadata.defineMetadata(key, metadata.getMetadata(key, from), to);
  }
}

/** Injection token of the `Coordination`: the same in both builds of this file, for `import` and for `require`. */
export const COORDINATION = Symbol.for('RaftdbModule of raftdb-client/nestjs');
