import type { Command } from 'commander';
import { withClient } from '../command.js';
import type { ConnectionOptions } from '../connection.js';
import { syncLimits } from '../rollout/sync-limits.js';
import type { WantedLimit } from '../rollout/sync-limits.js';
import { syncTokens } from '../rollout/sync-tokens.js';
import type { WantedToken } from '../rollout/sync-tokens.js';

interface RolloutFlags extends ConnectionOptions {
  readonly plan: string;
  readonly deployed: string;
}

interface SyncFlags {
  readonly tokens: string;
  readonly limits: string;
  readonly require?: true;
}

/** The hooks of the Helm chart. Hidden, because only the chart can supply their plans. */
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
  program
    .command('sync-tokens', { hidden: true })
    .description('make the tokens and limits of a Helm release match its values')
    .requiredOption('--tokens <json>', 'the tokens, as rendered by the chart')
    .option('--limits <json>', 'the limits of prefixes, as rendered by the chart', '[]')
    .option('--require', 'then require tokens')
    .action(
      withClient<SyncFlags>(async ({ client, output, options }) => {
        await syncTokens(client, JSON.parse(options.tokens) as WantedToken[], output.note.bind(output));
        if (options.require === true) {
          await client.request('PUT', '/rights', { body: { required: true } });
        }
        await syncLimits(client, JSON.parse(options.limits) as WantedLimit[], output.note.bind(output));
      }),
    );
}
