import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { rootTokenId } from '../../state-machine/index.js';
import type { KeyValueStore } from '../../state-machine/index.js';
import { digestOf, isSecretOf, joinId, joinSecretFrom } from './credentials.js';
import type { Credentials } from './credentials.js';

/** The secrets that this node was started with. */
@Injectable()
export class NodeSecrets {
  /** Digest of the root token; null: the node has none. */
  readonly rootDigest: string | null;
  private readonly joinSecret: string | null;
  private readonly acceptsAnonymous: boolean;

  constructor(@Inject(SETTINGS) { rootTokenFile, joinTokenFile, tokenMode }: Settings) {
    this.acceptsAnonymous = tokenMode === 'accept';
    this.rootDigest = rootTokenFile && digestOf(rootTokenFile);
    this.joinSecret = joinTokenFile ?? (rootTokenFile && joinSecretFrom(rootTokenFile));
  }

  /** `Authorization` for requests to other members; null: none. */
  get authorization(): string | null {
    return this.joinSecret && `Bearer ${joinId}.${this.joinSecret}`;
  }

  /** Whether this node refuses everybody until the cluster has its root token. It does, unless a cluster with data is to stay open. */
  isRootAwaited(store: Pick<KeyValueStore, 'peek' | 'revision'>): boolean {
    return (
      this.rootDigest !== null &&
      !store.peek().auth.tokens.hasRoot &&
      (!this.acceptsAnonymous || store.revision() === 0)
    );
  }

  /** Whether these are the secret of the nodes, or the root token while the cluster has not got it: its founder uses it to look. */
  isOwn({ id, secret }: Credentials, store: Pick<KeyValueStore, 'peek'>): boolean {
    if (id === rootTokenId) {
      return this.rootDigest !== null && !store.peek().auth.tokens.hasRoot && isSecretOf(this.rootDigest, secret);
    }
    return id === joinId && this.joinSecret !== null && isSecretOf(digestOf(this.joinSecret), secret);
  }
}
