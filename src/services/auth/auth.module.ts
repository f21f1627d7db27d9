import { Global, Module } from '@nestjs/common';
import { APP_GUARD } from '@nestjs/core';
import { Access } from './access.js';
import { AuditLog } from './audit-log.js';
import { ClientCommands } from '../gateway/gateway.js';
import { HostNames } from '../../http/routes/shared/host-names.js';
import { NodeSecrets } from './node-secrets.js';
import { OpenRequests } from './open-requests.js';
import { TokenGuard } from '../../http/routes/shared/token-guard.js';
import { Visitors } from './visitors.js';

/** Who asks, and what he may do. */
@Global()
@Module({
  providers: [
    Access,
    AuditLog,
    ClientCommands,
    HostNames,
    NodeSecrets,
    OpenRequests,
    Visitors,
    { provide: APP_GUARD, useClass: TokenGuard },
  ],
  exports: [Access, AuditLog, ClientCommands, NodeSecrets, OpenRequests, Visitors],
})
export class AuthModule {}
