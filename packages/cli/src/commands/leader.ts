import type { Command } from 'commander';
import type { Cluster, Leader } from '../../../../src/shared/protocol/cluster.js';
import { withClient } from '../command.js';
import { exitCodes } from '../exit-codes.js';

/** Who leads, and what the members agree on. */
export function addLeaderCommands(program: Command): void {
  const leader = program.command('leader').description('show or transfer cluster leadership');
  leader
    .command('show', { isDefault: true })
    .description('print the id of the leader')
    .action(
      withClient(async ({ client, output }) => {
        const { leaderId } = await client.request<Cluster>('GET', '/cluster');
        await output.result({ leaderId }, () => leaderId ?? 'none');
        process.exitCode = leaderId === null ? exitCodes.notFound : exitCodes.done;
      }),
    );
  leader
    .command('transfer [id]')
    .description('transfer leadership to this member, or to the one with the most complete log')
    .action(
      withClient(async ({ client, output }, id) => {
        const body = id === undefined ? {} : { id };
        const answer = await client.request<Leader>('POST', '/cluster/leader', { body });
        await output.result(answer, () => `${answer.leaderId} leads`);
      }),
    );

  const level = program.command('level').description('show or raise the feature level of the cluster');
  level
    .command('show', { isDefault: true })
    .description('print the feature level')
    .action(
      withClient(async ({ client, output }) => {
        const { level: now, levelHeldBackBy } = await client.request<Cluster>('GET', '/cluster');
        const held = levelHeldBackBy.length === 0 ? '' : `, held back by ${levelHeldBackBy.join(', ')}`;
        await output.result({ level: now, levelHeldBackBy }, () => `${now}${held}`);
      }),
    );
  level
    .command('raise')
    .description('raise the feature level after an upgrade; older versions can no longer join')
    .action(
      withClient(async ({ client, output }) => {
        const answer = await client.request<Pick<Cluster, 'level'>>('POST', '/cluster/level');
        await output.result(answer, () => `the cluster is at level ${answer.level}`);
      }),
    );
}
