import { Inject, Injectable } from '@nestjs/common';
import type { z } from 'zod';
import type { Visitor } from '../../shared/protocol/tokens.js';
import { NodeSecrets } from '../../services/auth/node-secrets.js';
import { certificateFault, isValidityFault } from '../../platform/tls/certificate-fault.js';
import { NodeTls } from '../../platform/tls/node-tls.js';
import { peerReportSchema } from '../dto/bootstrap.dto.js';
import type { PeerReport } from '../dto/bootstrap.dto.js';
import {
  membershipViewSchema,
  memberStatusSchema,
  warningReportSchema,
  withDataSchema,
  withoutRootSchema,
} from '../dto/member-views.dto.js';
import type { MembershipView, MemberStatus, WarningReport } from '../dto/member-views.dto.js';
import { unauthorizedClientsSchema } from '../dto/unauthorized-clients.dto.js';
import { requestJoin } from './join-request.js';
import type { JoiningNode, JoinOutcome } from './join-request.js';
import { forLog, parseBody, problemSchema, sendRequest } from './member-request.js';
import type { MemberRequest, MemberResponse } from './member-request.js';

/** For a call that this node makes on its own behalf. */
interface OwnCall extends Pick<MemberRequest, 'timeoutMs' | 'name'> {
  /** A background task must pass its signal, so that a stopped node leaves no timer or socket. */
  readonly signal: AbortSignal | undefined;
}

/** For a call on behalf of a client, whose permissions the other member checks. */
interface DelegatedCall extends Pick<MemberRequest, 'timeoutMs' | 'expiry'> {
  /** The client's `Authorization` header. Without one, the token of this node is sent. */
  readonly authorization: string | undefined;
}

type CallOptions = OwnCall | DelegatedCall;

/** Both fields are null if the node is unreachable or still starting. */
interface BootstrapResponse {
  readonly report: PeerReport | null;
  /** The token or certificate problem that prevents a report. */
  readonly refusal: string | null;
}

/** Both fields are null if the member is unreachable or too old. */
interface WarningResponse {
  readonly report: WarningReport | null;
  /** Why its certificate is not valid by the clock of this node. */
  readonly invalidCertificate: string | null;
}

/** A join has the client's JSON unchanged, because an older leader rejects defaults for fields that it does not know. */
export type ForwardedChange =
  { readonly kind: 'join'; readonly body: string } | { readonly kind: 'remove'; readonly id: string };

/**
 * Calls the HTTP API of other members, at `host:port`. A method that can return null does so for every failure: no response, an abort,
 * a status other than 200, or an unexpected body.
 */
@Injectable()
export class MemberClient {
  constructor(
    private readonly tls: NodeTls,
    @Inject(NodeSecrets) private readonly secrets: Pick<NodeSecrets, 'authorization'>,
  ) {}

  /** Without TLS and tokens. */
  static readonly plain = new MemberClient(NodeTls.none, { authorization: null });

  async bootstrapReport(address: string, options: OwnCall): Promise<BootstrapResponse> {
    try {
      const response = await this.get(address, '/cluster/founding', options);
      const { status } = response;
      const refusal =
        status === 401 || status === 403 ? `${address} answers ${status}: ${refusalText(response)}` : null;
      return { report: status === 200 ? parseBody(peerReportSchema, response) : null, refusal };
    } catch (error) {
      const fault = certificateFault(String((error as NodeJS.ErrnoException).code));
      return { report: null, refusal: fault && `${address}: ${fault}` };
    }
  }

  /** Makes one attempt to add `node`. With `viaLeader`, a follower redirects it to the leader. Rejects only if the signal aborts. */
  join(
    address: string,
    node: JoiningNode,
    { viaLeader, ...options }: OwnCall & { readonly viaLeader: boolean },
  ): Promise<JoinOutcome> {
    return requestJoin(
      `${this.origin(address)}/join${viaLeader ? '?redirect=true' : ''}`,
      node,
      this.withCredentials(options),
    );
  }

  membershipView(address: string, options: OwnCall): Promise<MembershipView | null> {
    return bodyOrNull(membershipViewSchema, this.get(address, '/cluster', options));
  }

  status(address: string, options: OwnCall): Promise<MemberStatus | null> {
    return bodyOrNull(memberStatusSchema, this.get(address, '/status', options));
  }

  /** False also if the member does not tell. */
  async hasDataWithoutRoot(address: string, options: OwnCall): Promise<boolean> {
    return (
      (await bodyOrNull(withoutRootSchema, this.get(address, '/rights', options))) !== null &&
      (await bodyOrNull(withDataSchema, this.get(address, '/status', options))) !== null
    );
  }

  async warningReport(address: string, options: OwnCall): Promise<WarningResponse> {
    try {
      const response = await this.get(address, '/status', options);
      return { report: parseBody(warningReportSchema, response), invalidCertificate: null };
    } catch (error) {
      const code = String((error as NodeJS.ErrnoException).code);
      return { report: null, invalidCertificate: isValidityFault(code) ? certificateFault(code) : null };
    }
  }

  /** The clients that the member would reject if tokens were required. */
  unauthorizedClients(address: string, options: DelegatedCall): Promise<readonly Visitor[] | null> {
    return bodyOrNull(unauthorizedClientsSchema, this.get(address, '/rights/visitors', options));
  }

  /** Sends a change to the leader, once, and returns its response of any status. If this rejects, the outcome is unknown. */
  async forwardChange(address: string, change: ForwardedChange, options: DelegatedCall): Promise<MemberResponse> {
    const { path, ...request } =
      change.kind === 'join'
        ? ({ method: 'POST', path: '/join', body: change.body } as const)
        : ({ method: 'DELETE', path: `/cluster/members/${change.id}`, body: null } as const);
    // The other node must respond itself, and no later than this one would.
    const url = new URL(`${path}?redirect=false&timeout=${Math.ceil(options.timeoutMs)}ms`, this.origin(address));
    return sendRequest(url, { ...this.withCredentials(options), ...request });
  }

  private async get(address: string, path: string, options: CallOptions): Promise<MemberResponse> {
    return sendRequest(new URL(path, this.origin(address)), {
      ...this.withCredentials(options),
      method: 'GET',
      body: null,
    });
  }

  /** A node that has certificates for its own HTTP port uses HTTPS. */
  private origin(address: string): string {
    return `${this.tls.scheme}://${address}`;
  }

  private withCredentials(options: CallOptions): Omit<MemberRequest, 'method' | 'body'> {
    const delegated = 'authorization' in options ? options.authorization : undefined;
    return { ...options, tls: this.tls, authorization: delegated ?? this.secrets.authorization };
  }
}

/** Omits the id of the request, because a refusal is logged again whenever its text changes. */
function refusalText(response: MemberResponse): string {
  const problem = parseBody(problemSchema, response);
  return forLog(problem === null ? response.text : `${problem.code}: ${problem.detail}`);
}

async function bodyOrNull<T>(schema: z.ZodType<T>, pending: Promise<MemberResponse>): Promise<T | null> {
  const response = await pending.catch(() => null);
  return response?.status === 200 ? parseBody(schema, response) : null;
}
