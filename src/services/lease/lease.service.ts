import { Injectable } from '@nestjs/common';
import { z } from 'zod';
import { Access } from '../auth/access.js';
import { ClientCommands, refuseWith } from '../gateway/gateway.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Answer, jsonAnswer, LeaderRouting, readJsonBody } from '../../http/index.js';
import type { ApiRequest } from '../../http/index.js';
import { leaseProblem, parseLease, parseTtl } from '../../http/routes/shared/lifetime.js';
import { KeyValueStore, leaseText, rootTokenId } from '../../state-machine/index.js';
import type { Lease } from '../../state-machine/index.js';
import { Keepalives } from './keepalives.js';
import { LeaseCommands } from './lease-commands.js';
import { randomLease } from './random-lease.js';

/** Most leases of one list. */
const LIST_MAX = 1000;

/** Body of `POST /lease`. */
export const leaseBodySchema = z
  .strictObject({
    ttl: z
      .string({ error: 'Give it with its unit, such as "30s".' })
      .meta({ description: 'How long it lasts without a keepalive, with a unit.' }),
  })
  .meta({ examples: [{ ttl: '30s' }] });

const noBodySchema = z.strictObject({});

/** Grants, renews and ends leases. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class LeaseService {
  /** By the id of the token that renews; empty: without one. */
  private readonly keepalives = new Map<string, Keepalives>();

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly commands: LeaseCommands,
    private readonly access: Access,
    private readonly clientCommands: ClientCommands,
  ) {}

  async grant(request: ApiRequest): Promise<Answer> {
    const ttlMs = parseTtl(readJsonBody(request.body, { schema: leaseBodySchema, hint: 'such as {"ttl": "30s"}' }).ttl);
    const command = { kind: 'lease', step: 'grant', id: randomLease(), ttlMs } as const;
    return this.commands.propose(request, '/lease', command, {
      leased: (granted) => jsonAnswer({ lease: leaseText(granted.lease), ttlMs: granted.ttlMs }),
      leaseNotFound: refuseWith(({ kind }) => leaseProblem(kind)),
      leaseTableFull: refuseWith(({ kind }) => leaseProblem(kind)),
    });
  }

  async keepAlive(lease: string, request: ApiRequest): Promise<Answer> {
    const id = parseLease(lease);
    if (request.body.length > 0) {
      readJsonBody(request.body, { schema: noBodySchema, hint: 'without members: a lease keeps its ttl' });
    }
    const deadline = await this.commands.start(request);
    if (request.client?.actorId === rootTokenId) {
      await this.clientCommands.catchUp(deadline);
    }
    const client = this.access.validClient(request);
    let ttlMs = await this.keepalivesOf(client).renew(id, deadline);
    const known = this.access.validClient(request);
    if (ttlMs === null && client === null && known !== null) {
      // This node has learned of the token meanwhile.
      ttlMs = await this.keepalivesOf(known).renew(id, deadline);
    }
    if (ttlMs === null) {
      this.access.require(request, [{ lease: id }]);
      throw leaseProblem('leaseNotFound');
    }
    return jsonAnswer({ lease: leaseText(id), ttlMs });
  }

  async revoke(lease: string, request: ApiRequest): Promise<Answer> {
    const id = parseLease(lease);
    const command = { kind: 'lease', step: 'revoke', id } as const;
    return this.commands.propose(request, `/lease/${id}`, command, {
      deleted: ({ revision, deleted }) => jsonAnswer({ revision, deleted }),
      leaseNotFound: refuseWith(({ kind }) => leaseProblem(kind)),
    });
  }

  async show(lease: string, request: ApiRequest): Promise<Answer> {
    const id = parseLease(lease);
    await this.routing.startReadHere(request, await this.commands.start(request));
    const found = this.store.lease(id);
    const keys = (found?.keys ?? []).map((key) => ({ access: 'read', key }) as const);
    this.access.require(request, [{ lease: id }, ...keys]);
    if (found === undefined) {
      throw leaseProblem('leaseNotFound');
    }
    return jsonAnswer({ ...this.shown(found), keys: found.keys });
  }

  async list(request: ApiRequest): Promise<Answer> {
    const after = request.query.text('after');
    await this.routing.startReadHere(request, await this.commands.start(request));
    this.access.require(request, [{ access: 'admin' }]);
    const leases: Lease[] = [];
    for (const lease of this.store.leases(after === null ? 0 : parseLease(after))) {
      if (leases.length > LIST_MAX) {
        break;
      }
      leases.push(lease);
    }
    const page = leases.slice(0, LIST_MAX);
    const last = leases.length > LIST_MAX ? page.at(-1) : undefined;
    return jsonAnswer({
      leases: page.map((lease) => this.shown(lease)),
      next: last === undefined ? null : leaseText(last.id),
    });
  }

  private keepalivesOf(client: ApiRequest['client']): Keepalives {
    const token = client?.actorId ?? '';
    let keepalives = this.keepalives.get(token);
    if (keepalives === undefined) {
      this.forgetRemovedTokens();
      keepalives = new Keepalives(this.raft, client);
      this.keepalives.set(token, keepalives);
    }
    return keepalives;
  }

  private forgetRemovedTokens(): void {
    for (const token of this.keepalives.keys()) {
      if (token !== '' && this.store.rights.findActor(token) === undefined) {
        this.keepalives.delete(token);
      }
    }
  }

  /** What is left is counted from the latest entry that this node has applied: a moment more than there is. */
  private shown({ id, ttlMs, endsMs }: Lease): object {
    return { lease: leaseText(id), ttlMs, remainingMs: endsMs - this.store.timeMs };
  }
}
