import { Module } from '@nestjs/common';
import { Metrics } from '../platform/metrics/metrics.js';
import { KeyValueStore } from '../state-machine/index.js';
import { Access } from './auth/access.js';
import { AuditLog } from './auth/audit-log.js';
import { Authenticator } from './auth/authenticator.js';
import { NodeSecrets } from './auth/node-secrets.js';
import { RevocationMonitor } from './auth/revocation-monitor.js';
import { UnauthorizedClients } from './auth/unauthorized-clients.js';
import { BackupService } from './backup/backup.service.js';
import { RestoreService } from './backup/restore.service.js';
import { Admission } from './gateway/admission.js';
import { Expiries } from './gateway/expiries.js';
import { Gateway } from './gateway/gateway.js';
import { ReadBarrier } from './gateway/read-barrier.js';
import { RevisionWaits } from './gateway/revision-waits.js';
import { LagMonitor } from './health/lag-monitor.js';
import { ProbeService } from './health/probe.service.js';
import { JwtVerifier } from './jwt/jwt-verifier.js';
import { EraseService } from './kv/erase.service.js';
import { HistoryMetadataTask } from './kv/history-metadata-task.js';
import { KeyService } from './kv/key.service.js';
import { BatchService } from './kv/batch.service.js';
import { TxnService } from './kv/txn.service.js';
import { LeaseReaper } from './lease/lease-reaper.js';
import { LeaseService } from './lease/lease.service.js';
import { ClientLimits } from './limits/client-limits.js';
import { LockLimits } from './lock/lock-limits.js';
import { LockListService } from './lock/lock-list.service.js';
import { LockWaits } from './lock/lock-waits.js';
import { LockService } from './lock/lock.service.js';
import { LimitService } from './quota/limit.service.js';
import { MemoryGuard } from './quota/memory-guard.js';
import { QuotaService } from './quota/quota.service.js';
import { UsageService } from './quota/usage.service.js';
import { SchemaService } from './schema/schema.service.js';
import { StoredValueCheck } from './schema/stored-value-check.js';
import { TokenMetrics } from './token/token-metrics.js';
import { TokenMonitor } from './token/token-monitor.js';
import { TokenService } from './token/token.service.js';
import { WatchBegin } from './watch/watch-begin.js';
import { WatchService } from './watch/watch.service.js';

const exported = [
  Access,
  Admission,
  AuditLog,
  Authenticator,
  BackupService,
  ClientLimits,
  EraseService,
  Expiries,
  Gateway,
  JwtVerifier,
  KeyService,
  LagMonitor,
  LeaseService,
  LimitService,
  LockListService,
  LockService,
  NodeSecrets,
  ProbeService,
  QuotaService,
  ReadBarrier,
  RestoreService,
  RevisionWaits,
  SchemaService,
  TokenService,
  TxnService,
  BatchService,
  UnauthorizedClients,
  UsageService,
  WatchService,
];

/** What a node does for its clients, independent of any protocol. The application provides RaftService and KeyValueStore globally. */
@Module({
  providers: [
    ...exported,
    HistoryMetadataTask,
    LeaseReaper,
    LockLimits,
    LockWaits,
    MemoryGuard,
    RevocationMonitor,
    StoredValueCheck,
    TokenMetrics,
    TokenMonitor,
    WatchBegin,
  ],
  exports: exported,
})
export class ServicesModule {
  constructor(metrics: Metrics, store: KeyValueStore, locks: LockService, watches: WatchService) {
    metrics.onScrape(() => {
      metrics.keys.set(store.peek().keyspace.keyCount);
      metrics.historyBytes.set(store.peek().keyspace.history.bytes);
      metrics.versionBytes.set(store.peek().keyspace.versionBytes);
      if (!store.isBusy) {
        metrics.historyOldest.set(store.read().keyspace.oldestRevision);
      }
      metrics.leases.set(store.peek().leases.size);
      metrics.lockWaits.set(locks.waitingCount);
      metrics.watches.set(watches.readerCount);
    });
  }
}
