import { Module } from '@nestjs/common';
import { ServicesModule } from '../services/services.module.js';
import { ClusterEntry } from './cluster-entry.js';
import { AlarmWatch } from './alarms/alarm-watch.js';
import { FullWatch } from './alarms/full-watch.js';
import { MemberClient } from './asking/member-client.js';
import { ClusterService } from './cluster.service.js';
import { Bootstrap } from './founding/bootstrap.js';
import { LevelWatch } from './level/level-watch.js';
import { MemberRemoval } from './removal/member-removal.js';
import { MembersFile } from './removal/members-file.js';
import { MembershipWatch } from './removal/membership-watch.js';
import { RecoveryWatch } from './rescue/recovery-watch.js';
import { RescueService } from './rescue/rescue.service.js';

const exported = [
  ClusterEntry,
  Bootstrap,
  ClusterService,
  LevelWatch,
  MemberClient,
  MembersFile,
  MembershipWatch,
  RecoveryWatch,
  RescueService,
];

/** Membership, bootstrap, feature level, alarms and recovery. The application provides SETTINGS and RaftService globally. */
@Module({
  imports: [ServicesModule],
  providers: [...exported, AlarmWatch, FullWatch, MemberRemoval],
  exports: exported,
})
export class ClusterModule {}
