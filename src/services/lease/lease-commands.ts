import { Inject, Injectable } from '@nestjs/common';
import { ClientCommands } from '../gateway/gateway.js';
import { LeaderRouting, LevelGate, SETTINGS } from '../../http/index.js';
import type { ApiRequest, Deadline, Settings } from '../../http/index.js';
import { idempotencyOf } from '../../http/routes/shared/idempotency.js';
import { leaseLevel } from '../../state-machine/index.js';
import type { Idempotency, LeaseCommand, ResultHandlers, ResultKindOf } from '../../state-machine/index.js';

/** Begins requests about leases and locks, and replicates what they change. */
@Injectable()
export class LeaseCommands {
  constructor(
    private readonly commands: ClientCommands,
    private readonly routing: LeaderRouting,
    private readonly levelGate: LevelGate,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** @throws Problem UPGRADE_PENDING while a node of the cluster does not know leases. */
  async start(request: ApiRequest): Promise<Deadline> {
    const deadline = this.routing.deadlineOf(request);
    await this.levelGate.require(leaseLevel, deadline);
    return deadline;
  }

  /** @param resource - What the request is about: an Idempotency-Key counts for that alone. */
  idempotencyOf(request: ApiRequest, resource: string): Idempotency | null {
    return idempotencyOf(request, { resource, condition: null, retentionMs: this.settings.idempotencyRetentionMs });
  }

  async propose<C extends LeaseCommand, T>(
    request: ApiRequest,
    resource: string,
    command: C,
    handlers: ResultHandlers<ResultKindOf<C>, T>,
  ): Promise<T> {
    const idempotency = this.idempotencyOf(request, resource);
    const deadline = await this.start(request);
    return this.commands.propose(request, { idempotency, command }, deadline, handlers);
  }
}
