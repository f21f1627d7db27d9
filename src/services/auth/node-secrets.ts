import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import type { KeyValueStore } from '../../state-machine/index.js';
import { digestOf, isSecretOf, joinId, joinSecretFrom } from './credentials.js';

/** The secrets that this node was started with. */
@Injectable()
export class NodeSecrets {
  /** Digest of the root token; null: the node has none. */
  readonly rootDigest: string | null;
  private readonly joinSecret: string | null;

  constructor(@Inject(SETTINGS) { rootTokenFile, joinTokenFile }: Settings) {
    this.rootDigest = rootTokenFile && digestOf(rootTokenFile);
    this.joinSecret = joinTokenFile ?? (rootTokenFile && joinSecretFrom(rootTokenFile));
  }

  /** `Authorization` for requests to other members; null: none. */
  get authorization(): string | null {
    return this.joinSecret && `Bearer ${joinId}.${this.joinSecret}`;
  }

  /** Whether the cluster is new and has not got the root token of this node yet. Until then it refuses everybody. */
  isRootAwaited(store: Pick<KeyValueStore, 'peek' | 'revision'>): boolean {
    return this.rootDigest !== null && !store.peek().auth.tokens.hasRoot && store.revision() === 0;
  }

  isJoinSecret(secret: string): boolean {
    return this.joinSecret !== null && isSecretOf(digestOf(this.joinSecret), secret);
  }
}
