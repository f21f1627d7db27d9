import { Readable } from 'node:stream';
import { Injectable } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { Access, accessProblem } from '../auth/access.js';
import { AuditLog } from '../auth/audit-log.js';
import { RevocationMonitor } from '../auth/revocation-monitor.js';
import { backupPieces } from '../../backup-format/backup-file.js';
import { Problem } from '../context/problem.js';
import type { RequestContext } from '../context/request-context.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { logEpochMs } from './log-epoch.js';
import { MemoryGuard } from '../quota/memory-guard.js';
import { KeyValueStore, rootTokenId } from '../../state-machine/index.js';
import type { Token } from '../../state-machine/index.js';

/** Each backup keeps the state of its revision in memory. */
const backupsMax = 2;

/** A backup is aborted once its client has read nothing for this long, in milliseconds. */
const idleMsMax = 60_000;

export interface BackupOptions {
  readonly freshness: Freshness;
  readonly hasTokens: boolean;
  /** Whether an encrypted store may give its values in plain text. `hasTokens` implies it, since such a backup must be encrypted. */
  readonly allowsPlain: boolean;
  /** Whether the client has authenticated with a session cookie. */
  readonly isSession: boolean;
  /** Whether only the revision and the cluster id are wanted. */
  readonly isMetadataOnly: boolean;
}

export interface Backup {
  readonly revision: number;
  readonly clusterId: string;
  /** Keeps the state of its revision in memory until it is read to its end or destroyed. Null with `isMetadataOnly`. */
  readonly body: Readable | null;
}

/** Streams a backup of all keys at one revision, while writes continue. */
@Injectable()
export class BackupService {
  private runningCount = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly audit: AuditLog,
    private readonly revocationMonitor: RevocationMonitor,
    private readonly memory: MemoryGuard,
  ) {}

  /** @throws Problem, ConsensusError. */
  async backup(
    context: RequestContext,
    { freshness, hasTokens, allowsPlain, isSession, isMetadataOnly }: BackupOptions,
  ): Promise<Backup> {
    await this.barrier.wait(context, freshness);
    this.access.require(context, [{ access: 'admin' }]);
    if (typeof this.raft.protection?.encryptionKey === 'string' && !(allowsPlain || hasTokens || isMetadataOnly)) {
      throw new Problem(
        'CONFLICT',
        'The store is encrypted, and this backup would not be. Use "raftctl backup --recipient", or send "Raftdb-Allow: plain" (allowPlain in the client).',
      );
    }
    if (this.runningCount >= backupsMax) {
      throw new Problem('OVERLOADED', `${backupsMax} backups are in progress on this node. Retry later.`);
    }
    const tokens = {
      areRequired: this.store.peek().auth.tokens.required,
      all: hasTokens ? this.exportTokens(context, isSession) : null,
    };
    const { raft, store } = this;
    const createdMs = Date.now();
    const contents = store.backup(logEpochMs({ raft, store }, freshness.consistency, createdMs));
    const clusterId = raft.status().clusterId ?? '';
    const { revision } = contents;
    if (isMetadataOnly) {
      contents.release();
      return { revision, clusterId, body: null };
    }
    const body = this.stream(backupPieces({ clusterId, createdMs }, contents, tokens));
    const close = this.revocationMonitor.add(context, [{ access: 'admin' }], (refusal) =>
      body.destroy(accessProblem(refusal, context.client)),
    );
    const unsupervise = this.memory.superviseBackup(() => body.destroy(new Error('the backup takes too much memory')));
    body.once('close', () => {
      close();
      unsupervise();
      contents.release();
    });
    return { revision, clusterId, body };
  }

  /** A digest yields the session cookie of its token, so one cookie must not be enough to get all the others. */
  private exportTokens(context: RequestContext, isSession: boolean): readonly Token[] {
    this.access.requireTokenAdmin(context);
    if (isSession) {
      throw new Problem('FORBIDDEN', 'A session cookie cannot back up tokens. Send an admin token.');
    }
    const all = [...this.store.peek().auth.tokens.all()].filter(({ id }) => id !== rootTokenId);
    this.audit.record(context, { action: 'token backup', on: { count: all.length }, outcome: 'done' });
    return all;
  }

  /** The backup counts as running until it is sent, or its client stops reading. */
  private stream(pieces: AsyncIterable<Uint8Array>): Readable {
    this.runningCount += 1;
    const timer = setTimeout(() => {
      body.destroy(new Error('the client does not read the backup'));
    }, idleMsMax);
    async function* watched(): AsyncGenerator<Uint8Array, void> {
      for await (const piece of pieces) {
        timer.refresh();
        yield piece;
      }
    }
    const body = Readable.from(watched(), { objectMode: false });
    // Without a listener, an abort before the response has begun would end the process.
    body.on('error', () => undefined);
    body.once('close', () => {
      clearTimeout(timer);
      this.runningCount -= 1;
    });
    return body;
  }
}
