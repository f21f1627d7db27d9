import { Module } from '@nestjs/common';
import { HttpModule } from '../http/http.module.js';
import { MemberClient } from './asking/member-client.js';
import { Admission } from './admission.js';
import { AlarmWatch } from './alarms/alarm-watch.js';
import { ClusterController } from '../http/routes/cluster/cluster.controller.js';
import { ClusterService } from './cluster.service.js';
import { Bootstrap } from './founding/bootstrap.js';
import { HistoryNotes } from '../services/kv/history-notes.js';
import { LeaseClock } from '../services/lease/lease-clock.js';
import { LevelWatch } from './level/level-watch.js';
import { MembersService } from '../http/routes/cluster/members.service.js';
import { MemberRemoval } from './removal/member-removal.js';
import { MembersFile } from './removal/members-file.js';
import { MembershipWatch } from './removal/membership-watch.js';
import { TokenWatch } from '../services/token/token-watch.js';
import { RescueService } from './rescue/rescue.service.js';

/** `/cluster`, `/join`, `/status`. The application provides SETTINGS and RaftService globally. */
@Module({
  imports: [HttpModule],
  controllers: [ClusterController],
  providers: [
    Admission,
    AlarmWatch,
    Bootstrap,
    ClusterService,
    HistoryNotes,
    LeaseClock,
    LevelWatch,
    MemberRemoval,
    MemberClient,
    MembersFile,
    MembersService,
    MembershipWatch,
    RescueService,
    TokenWatch,
  ],
  exports: [Admission, MemberClient, MembershipWatch],
})
export class ClusterModule {}
