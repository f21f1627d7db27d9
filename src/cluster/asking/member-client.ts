import { Inject, Injectable } from '@nestjs/common';
import { NodeSecrets } from '../../services/auth/node-secrets.js';
import { NodeTls } from '../../tls/node-tls.js';

/** How this node shows itself to other members at their HTTP ports. */
@Injectable()
export class MemberClient {
  constructor(
    readonly tls: NodeTls,
    @Inject(NodeSecrets) private readonly secrets: Pick<NodeSecrets, 'authorization'>,
  ) {}

  /** Without TLS and tokens. */
  static readonly plain = new MemberClient(NodeTls.none, { authorization: null });

  get authorization(): string | null {
    return this.secrets.authorization;
  }
}
