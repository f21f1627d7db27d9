import { Module } from '@nestjs/common';
import { ServicesModule } from '../services/services.module.js';
import { ClusterStartup } from './cluster-startup.js';
import { AlarmMonitor } from './alarms/alarm-monitor.js';
import { CapacityMonitor } from './alarms/capacity-monitor.js';
import { MemberClient } from './client/member-client.js';
import { ClusterService } from './cluster.service.js';
import { Bootstrap } from './bootstrap/bootstrap.js';
import { LevelMonitor } from './level/level-monitor.js';
import { ClusterAdminService } from './membership/cluster-admin.service.js';
import { MembershipService } from './membership/membership.service.js';
import { MemberRemoval } from './removal/member-removal.js';
import { MembersFile } from './removal/members-file.js';
import { MembershipMonitor } from './removal/membership-monitor.js';
import { RecoveryMonitor } from './recovery/recovery-monitor.js';
import { RecoveryStatusService } from './recovery/recovery-status.service.js';
import { AuthStatusService } from './status/auth-status.service.js';
import { Readiness } from './status/readiness.js';
import { ExpiredTokenSweeper } from './warnings/expired-token-sweeper.js';
import { WarningService } from './warnings/warning.service.js';

const exported = [
  AuthStatusService,
  ClusterStartup,
  Bootstrap,
  ClusterAdminService,
  ClusterService,
  MemberClient,
  MembersFile,
  MembershipService,
  Readiness,
  RecoveryStatusService,
  WarningService,
];

/** Membership, bootstrap, feature level, alarms, readiness and recovery. The application provides SETTINGS and RaftService globally. */
@Module({
  imports: [ServicesModule],
  providers: [
    ...exported,
    AlarmMonitor,
    CapacityMonitor,
    ExpiredTokenSweeper,
    LevelMonitor,
    MemberRemoval,
    MembershipMonitor,
    RecoveryMonitor,
  ],
  exports: exported,
})
export class ClusterModule {}
