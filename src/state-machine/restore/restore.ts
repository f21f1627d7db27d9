import type { ByteReader } from '../../shared/lib/bytes.js';
import { stagingPatienceMs } from '../commands/commands.js';
import type { RestoreCommand } from '../commands/commands.js';
import type { GrowthResultOf, Result, ResultOf } from '../commands/result-handlers.js';
import type { RestoreRefusal } from '../commands/results.js';
import type { Keyspace } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { PrefixLimits } from '../quota/prefix-limits.js';
import type { Quota } from '../quota/quota.js';
import type { Schemas } from '../schemas/schemas.js';
import type { LogContext } from '../tables/log-context.js';
import { requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import { Checksum } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { hashStaging, readStaging, writeStaging } from './staging.js';
import type { Staging } from './staging.js';

type Step<Name extends RestoreCommand['step']> = Extract<RestoreCommand, { step: Name }>;

/**
 * Multiples of the quota for the active and the staged keys together. A chunk is `refused` a little above the quota, so that the
 * backup of a full store fits beside a few leases and locks. Clients' writes come first: if they take the room, the staged keys are
 * `discarded`.
 */
const stagingLimits = { refused: 1 + 1 / 64, discarded: 1 + 1 / 32 } as const;

interface Dependencies {
  readonly keyspace: Keyspace;
  readonly quota: Quota;
  readonly limits: PrefixLimits;
  readonly schemas: Schemas;
  readonly leases: Leases;
}

export interface FrozenRestore extends Record<'staging' | 'keys', SnapshotRecords> {
  readonly release: () => void;
}

/** Replaces all keys by those of a backup, which arrive in chunks and become active at once. */
export class Restore {
  /** Null if no restore is in progress. */
  private staging: Staging | null = null;

  constructor(
    private readonly context: LogContext,
    private readonly features: Dependencies,
  ) {}

  get isStaged(): boolean {
    return this.staging !== null;
  }

  get stagedCount(): number {
    return this.staging?.keys.keyCount ?? 0;
  }

  /** What the staged keys would count towards the quota. */
  get stagedBytes(): number {
    return this.staging?.keys.usedBytes ?? 0;
  }

  get checksum(): Hash64 {
    return this.staging === null ? new Checksum().value() : hashStaging(this.staging);
  }

  /** The result `written` means that the restored keys are active. */
  apply(command: RestoreCommand): GrowthResultOf<RestoreCommand> {
    switch (command.step) {
      case 'begin':
        return this.begin(command);
      case 'chunk':
        return this.addChunk(command);
      case 'commit':
        return this.commit(command);
      case 'abort':
        this.abort(command.id);
        return { kind: 'staged' };
    }
  }

  /** Discards the staging area if it belongs to this restore. */
  abort(id: string): void {
    if (this.staging?.position.id === id) {
      this.staging = null;
    }
  }

  /** Discards a staging area that has made no progress for {@link stagingPatienceMs}, or has lost its room. */
  expire(): void {
    const { staging, context } = this;
    if (staging !== null && (context.timeMs >= staging.position.untilMs || this.quotaRefusal('discarded') !== null)) {
      this.staging = null;
    }
  }

  /** Both lists are empty if no restore is in progress. */
  freeze(): FrozenRestore {
    const { staging } = this;
    const keys = staging?.keys.freeze();
    const items = staging === null ? [] : [{ ...staging.position, keyCount: staging.keys.keyCount }];
    return {
      staging: { items, write: writeStaging },
      keys: keys ?? { items: [], write: () => undefined },
      release: () => keys?.release(),
    };
  }

  /** @returns The number of staged keys that follow. @throws MalformedBytesError. */
  loadStaging(page: ByteReader): number {
    requireIntact(this.staging === null, 'there is a second restore');
    const { keyCount, ...position } = readStaging(page);
    this.staging = { position, keys: this.features.keyspace.newStagedKeys() };
    return keyCount;
  }

  /** @throws MalformedBytesError. */
  loadKeys(page: Uint8Array): void {
    const { staging } = this;
    requireIntact(staging !== null, 'staged keys precede their restore');
    staging.keys.load(page, { revision: staging.position.targetRevision, level: this.context.level });
  }

  /** A repeated `begin` keeps the staging area: a sender that got no response repeats the step. */
  private begin({ id, backupRevision, bump }: Step<'begin'>): ResultOf<RestoreCommand> {
    if (this.staging?.position.id === id) {
      return { kind: 'staged' };
    }
    const targetRevision = Math.max(this.features.keyspace.revision, backupRevision) + bump;
    if (bump < 1 || !Number.isSafeInteger(targetRevision)) {
      return refused('outrun');
    }
    const untilMs = this.context.timeMs + stagingPatienceMs;
    this.staging = {
      position: { id, backupRevision, targetRevision, untilMs, nextChunk: 0 },
      keys: this.features.keyspace.newStagedKeys(),
    };
    return { kind: 'staged' };
  }

  private addChunk(step: Step<'chunk'>): GrowthResultOf<RestoreCommand> {
    const { staging } = this;
    if (staging?.position.id !== step.id) {
      return refused('unknown');
    }
    const refusal = this.stage(staging, step) ?? this.quotaRefusal('refused');
    if (refusal !== null) {
      this.staging = null;
    }
    return refusal ?? { kind: 'staged' };
  }

  /** Skips a chunk that was added before. After a refusal the staging area must be discarded. */
  private stage(staging: Staging, { chunk, records }: Step<'chunk'>): ResultOf<RestoreCommand> | null {
    const { position, keys } = staging;
    const { level, timeMs } = this.context;
    if (chunk !== position.nextChunk) {
      return chunk < position.nextChunk ? null : refused('outOfOrder');
    }
    if (!keys.addBackup(records, { revision: position.backupRevision, level }, position.targetRevision)) {
      return refused('damaged');
    }
    staging.position = { ...position, nextChunk: chunk + 1, untilMs: timeMs + stagingPatienceMs };
    return null;
  }

  private commit({ id, chunkCount, keyCount, schemas, limits }: Step<'commit'>): ResultOf<RestoreCommand> {
    const { staging } = this;
    const { keyspace, leases } = this.features;
    if (staging?.position.id !== id) {
      return refused('unknown');
    }
    this.staging = null;
    const { targetRevision, nextChunk } = staging.position;
    if (nextChunk !== chunkCount || staging.keys.keyCount !== keyCount) {
      return refused('outOfOrder');
    }
    if (keyspace.revision >= targetRevision) {
      return refused('outrun');
    }
    keyspace.replaceKeys(staging.keys, targetRevision);
    // Their keys are gone, which the next keepalive must report.
    leases.clear();
    this.features.schemas.replaceAll(schemas ?? this.features.schemas.table.all);
    this.features.limits.restore(limits ?? []);
    return { kind: 'written', revision: targetRevision };
  }

  private quotaRefusal(limit: keyof typeof stagingLimits): Result<'quotaExceeded'> | null {
    const { quota } = this.features;
    const { limits } = quota;
    if (limits === null || this.stagedBytes === 0) {
      return null;
    }
    const usedBytes = quota.usedBytes(limits) + this.stagedBytes;
    return usedBytes > limits.storeBytes * stagingLimits[limit]
      ? { kind: 'quotaExceeded', usedBytes, limitBytes: limits.storeBytes }
      : null;
  }
}

function refused(reason: RestoreRefusal): ResultOf<RestoreCommand> {
  return { kind: 'restoreRefused', reason };
}
