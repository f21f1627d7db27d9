import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { KeyValueStore, rootTokenId } from '../../state-machine/index.js';
import type { AuthCommand } from '../../state-machine/index.js';
import { NodeSecrets } from '../auth/node-secrets.js';
import { Gateway } from '../gateway/gateway.js';

/** Pause between two runs, in milliseconds. While the root token is missing, nobody can come in. */
const intervalMs = 250;

const proposalTimeoutMs = 2000;

/** Gives the cluster the root token that this node was started with. */
@Injectable()
@Periodic({ stage: 'member', firstRun: 'awaited', order: 2 })
export class TokenMonitor implements PeriodicTask {
  readonly intervalMs = intervalMs;
  private readonly logger = new Logger('Node');
  /** A reset happens once per start, so that a later one at another node holds. A rejoin or a recovery counts as a start. */
  private mustReset: boolean;
  private isCompared = false;

  constructor(
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    private readonly secrets: NodeSecrets,
    @Inject(SETTINGS) { rootTokenReset }: Settings,
  ) {
    this.mustReset = rootTokenReset;
  }

  /** After the first run, a node that bootstrapped a cluster alone has its root token. */
  async run(): Promise<void> {
    const { tokens } = this.store.peek().auth;
    const { rootDigest } = this.secrets;
    if (rootDigest !== null && (this.mustReset || !tokens.hasRoot)) {
      await this.giveRoot(rootDigest);
    }
    if (!this.mustReset) {
      this.compareRoot();
    }
  }

  private async giveRoot(digest: string): Promise<void> {
    const isReset = this.mustReset;
    if (!(await this.propose({ kind: 'rights', step: 'root', digest, replaces: isReset }))) {
      return;
    }
    this.mustReset = false;
    if (isReset) {
      this.logger.warn('the root token was replaced by that of --root-token-file');
    }
  }

  /** Says once that this node was started with another root token than the cluster has. */
  private compareRoot(): void {
    const { rootDigest } = this.secrets;
    const digest = this.store.peek().auth.tokens.find(rootTokenId)?.digest;
    if (rootDigest !== null && digest !== undefined && !this.isCompared) {
      this.isCompared = true;
      if (digest !== rootDigest) {
        this.logger.warn("the cluster's root token differs from --root-token-file: --root-token-reset replaces it");
      }
    }
  }

  /** @returns Whether it was applied. Otherwise the next run tries again. */
  private propose(command: Extract<AuthCommand, { step: 'root' }>): Promise<boolean> {
    const options = { timeoutMs: proposalTimeoutMs };
    return this.gateway
      .proposeOwn<typeof command, boolean>({ command }, options, { noted: () => true })
      .catch(() => false);
  }
}
