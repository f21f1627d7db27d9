import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { SettingsError } from '../../platform/config/values/messages.js';
import { RaftService } from '../../consensus/raft.service.js';
import { NodeLifecycle } from '../../platform/lifecycle/node-lifecycle.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { KeyValueStore, rootActorId, rootTokenId } from '../../state-machine/index.js';
import type { AuthCommand } from '../../state-machine/index.js';
import { NodeSecrets } from '../auth/node-secrets.js';
import type { Client } from '../context/request-context.js';
import { Gateway } from '../gateway/gateway.js';

/** Pause between two runs, in milliseconds. While the root token is missing, nobody can come in. */
const intervalMs = 250;

const proposalTimeoutMs = 2000;

/** A root token would leave the cluster open, or lock its clients out, and the operator has not chosen. */
export class TokenModeMissingError extends SettingsError {
  constructor() {
    super(
      'the cluster has data and no root token yet: add --token-mode accept to serve clients without a token until "raftctl token require", or --token-mode require to refuse them at once',
    );
  }
}

/** Gives the cluster the root token that this node was started with. */
@Injectable()
@Periodic({ stage: 'member', firstRun: 'awaited', order: 2 })
export class TokenMonitor implements PeriodicTask {
  readonly intervalMs = intervalMs;
  private readonly logger = new Logger('Node');
  /** A reset happens once per start, so that a later one at another node holds. A rejoin or a recovery counts as a start. */
  private mustReset: boolean;
  /** Set once this node has found a cluster without a root token that is to require tokens, until the cluster does. */
  private mustRequire = false;
  private isCompared = false;

  constructor(
    private readonly raft: RaftService,
    private readonly lifecycle: NodeLifecycle,
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    private readonly secrets: NodeSecrets,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.mustReset = settings.rootTokenReset;
  }

  /** After the first run, a node that bootstrapped a cluster alone has its root token. */
  async run(): Promise<void> {
    const { rootDigest } = this.secrets;
    if (rootDigest === null || (this.storedDigest === undefined && !(await this.decideMode()))) {
      return;
    }
    // Both go into the log together, so that a crash does not leave the cluster open with a root token.
    await Promise.all([this.giveRoot(rootDigest), this.requireTokens(rootDigest)]);
    this.mustRequire &&= !this.store.peek().auth.tokens.required;
    if (!this.mustReset) {
      this.compareRoot(rootDigest);
    }
  }

  private get storedDigest(): string | undefined {
    return this.store.peek().auth.tokens.find(rootTokenId)?.digest;
  }

  /** @returns False if the node fails, or cannot catch up. Until it has, the cluster may have a root token that it does not know. */
  private async decideMode(): Promise<boolean> {
    try {
      await this.raft.read('consistent', { timeoutMs: proposalTimeoutMs });
    } catch {
      return false;
    }
    if (this.storedDigest === undefined) {
      const mode = this.store.revision() === 0 ? 'require' : this.settings.tokenMode;
      if (mode === 'refuse') {
        this.lifecycle.fail(new TokenModeMissingError());
        return false;
      }
      this.mustRequire = mode === 'require';
    }
    return true;
  }

  /** The root token of a cluster without data requires tokens by itself, unless a write overtakes it. */
  private async requireTokens(digest: string): Promise<void> {
    this.mustRequire &&= !this.store.peek().auth.tokens.required && (this.storedDigest ?? digest) === digest;
    if (this.mustRequire && this.store.revision() > 0) {
      const client = { tokenId: rootTokenId, tokenName: rootTokenId, digest, actorId: rootActorId(digest) };
      await this.propose({ kind: 'rights', step: 'require', required: true }, client);
    }
  }

  private async giveRoot(digest: string): Promise<void> {
    const isReset = this.mustReset;
    if (!isReset && this.storedDigest !== undefined) {
      return;
    }
    const isApplied = await this.propose({ kind: 'rights', step: 'root', digest, replaces: isReset });
    if (isApplied && isReset) {
      this.mustReset = false;
      this.logger.warn('the root token was replaced by that of --root-token-file');
    }
  }

  /** Says once that this node was started with another root token than the cluster has. */
  private compareRoot(rootDigest: string): void {
    const digest = this.storedDigest;
    if (digest !== undefined && !this.isCompared) {
      this.isCompared = true;
      if (digest !== rootDigest) {
        this.logger.warn("the cluster's root token differs from --root-token-file: --root-token-reset replaces it");
      }
    }
  }

  /** @returns Whether it was applied. Otherwise the next run tries again. */
  private async propose(command: AuthCommand, client: Client | null = null): Promise<boolean> {
    const refused = (): boolean => false;
    const handlers = {
      noted: () => true,
      written: () => true,
      rightsRefused: refused,
      unauthenticated: refused,
      forbidden: refused,
    };
    return this.gateway
      .proposeOwn<AuthCommand, boolean>({ command, client }, { timeoutMs: proposalTimeoutMs }, handlers)
      .catch(refused);
  }
}
