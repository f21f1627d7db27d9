import { Module } from '@nestjs/common';
import { ClusterModule } from '../../../cluster/cluster.module.js';
import { HttpModule } from '../../http.module.js';
import { RightsService } from './rights.service.js';
import { TokenController } from './token.controller.js';
import { TokenService } from '../../../services/token/token.service.js';

/** `/token`, `/rights` and `/session`. */
@Module({
  imports: [HttpModule, ClusterModule],
  controllers: [TokenController],
  providers: [RightsService, TokenService],
})
export class TokenModule {}
