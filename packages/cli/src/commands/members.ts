import type { Command } from 'commander';
import type { Cluster, Membership, MemberState } from '../../../../src/shared/protocol/cluster.js';
import { withClient } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { tableOf } from '../output/table.js';

export function addMemberCommands(program: Command): void {
  const member = program
    .command('member')
    .alias('members')
    .description('manage cluster members; to add one, start it with raftd --join');
  member
    .command('list', { isDefault: true })
    .alias('ls')
    .description('list the members')
    .action(
      withClient(async ({ client, output }) => {
        const { members, nodeId } = await client.request<Cluster>('GET', '/cluster');
        await output.result(members, () => membersTable(members));
        if (members.length === 0) {
          output.note(`${nodeId} knows no members. \`raftctl status\` says why.`);
        }
      }),
    );
  member
    .command('remove <id>')
    .alias('rm')
    .description('remove a member')
    .action(
      withClient(async ({ client, output }, id = '') => {
        const left = await client.request<Membership>('DELETE', `/cluster/members/${encodeURIComponent(id)}`);
        await output.result(
          left,
          () => `Removed ${id}. Remaining members: ${left.members.map((each) => each.id).join(', ')}.`,
        );
      }),
    );
  member
    .command('replace <id>')
    .description('allow a member that lost its data to rejoin with an empty disk')
    .action(
      withClient(async ({ client, output }, id = '') => {
        const { members, nodeId } = await client.request<Cluster>('GET', '/cluster');
        const former = members.find((each) => each.id === id);
        if (former === undefined) {
          throw new CommandFailure(`No member has the id ${id}. \`raftctl member\` lists them.`, exitCodes.notFound);
        }
        if (nodeId === id) {
          // A member that answers has its data.
          throw new CommandFailure(
            `${id} is still responding. Stop it, or name another node with --endpoints.`,
            exitCodes.refused,
          );
        }
        const { httpAddr, raftAddr } = former;
        const answer = await client.request('POST', '/join', { body: { id, httpAddr, raftAddr, replace: true } });
        await output.result(answer, () => `${id} can now rejoin. Start it with an empty disk and --join.`);
      }),
    );
}

export function membersTable(members: readonly MemberState[]): Promise<string> {
  const rows = members.map(({ id, role, voter, httpAddr, healthy, lagEntries, lastContactMs }) => [
    id,
    voter || role === 'learner' ? role : `${role}, no vote`,
    httpAddr,
    healthy === null ? 'unknown' : healthy ? 'yes' : 'no contact',
    // A new leader counts its whole log as the lag of a member that it has not heard from.
    healthy === false && lastContactMs === null ? null : lagEntries,
  ]);
  return tableOf(['MEMBER', 'ROLE', 'ADDRESS', 'HEALTHY', 'LAG'], rows);
}
