import { createHash } from 'node:crypto';
import type { Hash } from 'node:crypto';
import type { CommandResult, encodeCommand, KeyValueStore, schemaBlock } from '../../../src/state-machine/index.js';
import { Log } from './log.js';
import type { LogDefinition, Target } from './log.js';

/** The exports of `state-machine/index` that a replay uses, from the sources or from a build. */
export interface Engine {
  readonly KeyValueStore: typeof KeyValueStore;
  readonly encodeCommand: typeof encodeCommand;
  readonly schemaBlock: typeof schemaBlock;
}

/** How a log is replayed. No mode may change the digests. */
export interface Mode {
  /** `interrupt` is like `begin`, but reads the checksum as soon as the store is busy, which finishes the command. */
  readonly entry: 'apply' | 'begin' | 'interrupt';
  /** The checkpoints, counted from 0, after which a new store continues from the snapshot. */
  readonly reloads?: readonly number[];
}

/** The entry of one log in `recorded.json`. */
export interface Recorded {
  /** See {@link generatorDigest}. */
  readonly generator: string;
  /** Checkpoints at which a reload changes nothing. Below level 5, snapshots lack insertion order and pending grants. */
  readonly reloads: readonly number[];
  /** See {@link replay}. */
  readonly checkpoints: readonly string[];
}

type Entry = Parameters<Target['apply']>[0];

const digestLength = 12;

/**
 * Applies a log to a new store.
 *
 * @returns One digest per checkpoint. It covers each command since the previous checkpoint with its result, checksum,
 *   revision and level, and then the bytes of a snapshot and a backup.
 */
export function replay(engine: Engine, definition: LogDefinition, mode: Mode): string[] {
  const target = new DigestingTarget(engine, definition, mode);
  definition.write(new Log(target, engine.encodeCommand));
  target.checkpoint();
  return target.digests;
}

/** Digests the commands that a log has if its results are fixed. Only the generator and the encoder can change it. */
export function generatorDigest(engine: Engine, definition: LogDefinition): string {
  const hash = createHash('sha256');
  let revision = 0;
  const target: Target = {
    apply: ({ index, timeMs, data }) => {
      hash.update(`${timeMs} ${data.length} `).update(data);
      revision = index;
      return { kind: 'locked', revision, lease: index, ttlMs: 1000, fence: index };
    },
    revision: () => revision,
    schemaDigest: () => revision,
    whileFrozen: (work) => {
      work();
    },
  };
  definition.write(new Log(target, engine.encodeCommand));
  return hash.digest('hex').slice(0, digestLength);
}

class DigestingTarget implements Target {
  readonly digests: string[] = [];
  private store: KeyValueStore;
  private hash: Hash = createHash('sha256');

  constructor(
    private readonly engine: Engine,
    private readonly definition: LogDefinition,
    private readonly mode: Mode,
  ) {
    this.store = new engine.KeyValueStore(definition.idempotencyLimits);
  }

  apply(entry: Entry): CommandResult {
    const { store } = this;
    this.hash.update(entry.data);
    const result = this.mode.entry === 'apply' ? store.apply(entry) : this.applyInSteps(entry);
    this.hash.update(`${canonical(result)} ${store.checksum()} ${store.revision()} ${store.level}\n`);
    if (entry.index % this.definition.interval === 0) {
      this.checkpoint();
    }
    return result;
  }

  revision(): number {
    return this.store.revision();
  }

  schemaDigest(): number {
    return this.store.peek().schemas.table.digest;
  }

  whileFrozen(work: () => void): void {
    const snapshot = this.store.snapshot();
    const { revision, level, keyCount, blocks, schemas, release } = this.store.backup();
    work();
    for (const piece of snapshot) {
      this.hash.update(piece);
    }
    snapshot.release();
    this.hash.update(`backup ${revision} ${level} ${keyCount}`);
    if (schemas.length > 0) {
      this.hash.update(this.engine.schemaBlock(schemas));
    }
    for (const block of blocks) {
      this.hash.update(` ${block.length} `).update(block);
    }
    release();
  }

  checkpoint(): void {
    this.whileFrozen(() => undefined);
    if (this.mode.reloads?.includes(this.digests.length) === true) {
      this.reload();
    }
    this.digests.push(this.hash.digest('hex').slice(0, digestLength));
    this.hash = createHash('sha256');
  }

  private applyInSteps(entry: Entry): CommandResult {
    const { store } = this;
    const begun = store.begin(entry);
    while ('advance' in begun && !begun.advance(() => true)) {
      if (this.mode.entry === 'interrupt' && store.isBusy) {
        store.checksum();
      }
    }
    while (store.isBusy) {
      store.step();
    }
    const result = 'advance' in begun ? begun.result : begun;
    if (result === undefined) {
      throw new Error(`command ${entry.index} ended without a result`);
    }
    return result;
  }

  private reload(): void {
    const snapshot = this.store.snapshot();
    this.store = new this.engine.KeyValueStore(this.definition.idempotencyLimits);
    const reader = this.store.startRestore();
    for (const piece of snapshot) {
      reader.add(piece);
    }
    reader.finish();
    snapshot.release();
  }
}

/** A string that does not depend on the order of properties, nor on those that are undefined. */
function canonical(value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return JSON.stringify(value);
  }
  if (ArrayBuffer.isView(value)) {
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64');
  }
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .map(([name, member]) => `${name}:${canonical(member)}`);
  return `{${members.sort().join(',')}}`;
}
