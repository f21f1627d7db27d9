import type { Command } from 'commander';
import type { ConnectionOptions } from '../connection.js';

interface RolloutFlags extends ConnectionOptions {
  readonly plan: string;
  readonly deployed: string;
}

/** The guard of the Helm chart. Hidden, because only the chart can supply its plan. */
export function addRolloutCommand(program: Command): void {
  program
    .command('prepare-rollout', { hidden: true })
    .description('refuse a Helm upgrade that would cost the quorum, and remove the members that it scales away')
    .requiredOption('--plan <json>', 'the target release, as rendered by the chart')
    .requiredOption('--deployed <directory>', 'where the ConfigMap of the deployed release is mounted')
    .action(async (_flags: unknown, command: Command) => {
      const flags = command.optsWithGlobals<RolloutFlags>();
      const { runGuard } = await import('../rollout/run-guard.js');
      await runGuard(flags.plan, flags.deployed, flags);
    });
}
