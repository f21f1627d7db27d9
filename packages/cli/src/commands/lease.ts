import type { Command } from 'commander';
import type { Lease, LeaseDetails, LeasePage, LeaseStatus } from '../../../../src/shared/protocol/answers.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import { withClient } from '../command.js';
import { printList } from '../output/listing.js';
import { seconds } from '../output/output.js';

export function addLeaseCommands(program: Command): void {
  const lease = program.command('lease').description('manage leases, which make keys expire together');
  lease
    .command('grant <ttl>')
    .alias('create')
    .description('create a lease with a time to live, such as 30s')
    .action(
      withClient(async ({ client, output }, ttl) => {
        const made = await client.request<Lease>('POST', '/lease', { body: { ttl: withUnit(ttl) } });
        await output.result(made, () => made.lease);
      }),
    );
  lease
    .command('list', { isDefault: true })
    .alias('ls')
    .description('list the leases')
    .action(
      withClient(async ({ client, output }) => {
        await printList(output, allLeases(client), {
          head: ['LEASE', 'TTL', 'REMAINING'],
          rowOf: ({ lease: id, ttlMs, remainingMs }) => [id, seconds(ttlMs), seconds(remainingMs)],
        });
      }),
    );
  lease
    .command('show <id>')
    .alias('timetolive')
    .description('show a lease and its keys')
    .action(
      withClient(async ({ client, output }, id = '') => {
        const found = await client.request<LeaseDetails>('GET', `/lease/${encodeURIComponent(id)}`);
        await output.result(found, () => JSON.stringify(found, null, 2));
      }),
    );
  lease
    .command('keep-alive <id>')
    .alias('keepalive')
    .description('renew a lease once')
    .action(
      withClient(async ({ client, output }, id = '') => {
        const kept = await client.request<Lease>('POST', `/lease/${encodeURIComponent(id)}/keepalive`);
        await output.result(kept, () => `Renewed ${id} for ${seconds(kept.ttlMs)}`);
      }),
    );
  lease
    .command('revoke <id>')
    .description('revoke a lease and delete its keys')
    .action(
      withClient(async ({ client, output }, id = '') => {
        const ended = await client.request('DELETE', `/lease/${encodeURIComponent(id)}`);
        await output.result(ended, () => `Revoked ${id}`);
      }),
    );
}

async function* allLeases(client: RaftdbClient): AsyncGenerator<LeaseStatus, void> {
  let after: string | undefined;
  do {
    const { leases, next } = await client.request<LeasePage>('GET', `/lease${queryOf({ after })}`);
    yield* leases;
    after = next ?? undefined;
  } while (after !== undefined);
}

/** etcdctl takes seconds without a unit. */
function withUnit(ttl = ''): string {
  return /^\d+$/.test(ttl) ? `${ttl}s` : ttl;
}
