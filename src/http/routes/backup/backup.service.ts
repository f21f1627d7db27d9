import { Readable } from 'node:stream';
import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../../config/config.module.js';
import type { Settings } from '../../../config/table/settings.js';
import { RaftService } from '../../../consensus/raft.service.js';
import { Access, accessProblem } from '../../../services/auth/access.js';
import { AuditLog } from '../../../services/auth/audit-log.js';
import { RevocationMonitor } from '../../../services/auth/revocation-monitor.js';
import { backupPieces } from '../../../services/backup/backup-file.js';
import type { BackupTokens } from '../../../services/backup/backup-file.js';
import { ReadBarrier } from '../../../services/gateway/read-barrier.js';
import type { Freshness } from '../../../services/gateway/read-barrier.js';
import { upgradePending } from '../../../services/gateway/refusals.js';
import { MemoryGuard } from '../../../services/quota/memory-guard.js';
import { KeyValueStore, rootTokenId, tokenBackupLevel } from '../../../state-machine/index.js';
import { HttpResponse, LeaderRouting, Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { freshnessOf } from '../shared/read-options.js';
import { credentialsOf } from '../../index.js';

/** Each backup keeps the state of its revision in memory. */
const backupsMax = 2;

/** A client that takes nothing for so long is gone, in milliseconds. */
const idleMsMax = 60_000;

/** Makes backups of all keys as they are at one moment, while others write. */
@Injectable()
export class BackupService {
  private underWay = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly barrier: ReadBarrier,
    private readonly access: Access,
    private readonly audit: AuditLog,
    private readonly open: RevocationMonitor,
    private readonly memory: MemoryGuard,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** All keys, linearizable unless another level is asked for. @throws Problem, ConsensusError. */
  backup(request: ApiRequest): Promise<HttpResponse> {
    const freshness = freshnessOf(request.query, 'consistent');
    return this.routing.serveRead(request, freshness, () => this.respond(request, freshness));
  }

  private async respond(request: ApiRequest, freshness: Freshness): Promise<HttpResponse> {
    const hasTokens = request.query.flag('tokens');
    await this.barrier.wait(request, freshness);
    this.access.require(request, [{ access: 'admin' }]);
    if (this.underWay >= backupsMax) {
      throw new Problem('OVERLOADED', `${backupsMax} backups are in progress on this node. Retry later.`);
    }
    const tokens = hasTokens ? this.exportTokens(request) : undefined;
    const contents = this.store.backup();
    const clusterId = this.raft.status().clusterId ?? '';
    const headers = [
      'content-type',
      'application/octet-stream',
      'content-disposition',
      `attachment; filename="raftdb-${contents.revision}.backup"`,
      'raftdb-consistency',
      freshness.consistency,
      'raftdb-revision',
      String(contents.revision),
      'raftdb-served-by',
      this.settings.id,
      'raftdb-cluster-id',
      clusterId,
    ];
    if (request.method === 'HEAD') {
      contents.release();
      return new HttpResponse(200, headers, null);
    }
    const body = this.stream(backupPieces({ clusterId, createdMs: Date.now() }, contents, tokens));
    const close = this.open.add(request, [{ access: 'admin' }], (refusal) =>
      body.destroy(accessProblem(refusal, request.client)),
    );
    const unsupervise = this.memory.superviseBackup(() => body.destroy(new Error('the backup takes too much memory')));
    body.once('close', () => {
      close();
      unsupervise();
      contents.release();
    });
    return new HttpResponse(200, headers, body);
  }

  /** A digest yields the session cookie of its token, so one cookie must not be enough to get all the others. */
  private exportTokens(request: ApiRequest): BackupTokens {
    this.access.requireTokenAdmin(request);
    if (credentialsOf(request)?.isCookie === true) {
      throw new Problem('FORBIDDEN', 'A session cookie cannot back up tokens. Send an admin token.');
    }
    if (this.store.level < tokenBackupLevel) {
      throw upgradePending({ current: this.store.level, required: tokenBackupLevel });
    }
    const { tokens } = this.store.peek().auth;
    const all = [...tokens.all()].filter(({ id }) => id !== rootTokenId);
    this.audit.record(request, { action: 'token backup', on: { count: all.length }, outcome: 'done' });
    return { areRequired: tokens.required, all };
  }

  /** Counts as in progress until all was sent, or the client stops reading. */
  private stream(pieces: AsyncIterable<Uint8Array>): Readable {
    this.underWay += 1;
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
      this.underWay -= 1;
    });
    return body;
  }
}
