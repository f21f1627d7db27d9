import { Module } from '@nestjs/common';
import { FrontPageController } from './openapi/front-page.controller.js';
import { LeaderRouting } from './requests/leader-routing.js';
import { LevelGate } from '../services/gateway/level-gate.js';

/** What handlers of requests share. The application provides SETTINGS and RaftService globally. */
@Module({
  controllers: [FrontPageController],
  providers: [LeaderRouting, LevelGate],
  exports: [LeaderRouting, LevelGate],
})
export class HttpModule {}
