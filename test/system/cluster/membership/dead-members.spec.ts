import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { read, tryPut } from '../../../support/http/http-client.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';

/** Longer than a busy machine stalls a node that runs. */
const deadAfterMs = 15_000;
let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await ProcessCluster.start(4, ['-remove-dead-after-ms', String(deadAfterMs)]);
});

afterAll(async () => {
  await cluster.destroy();
});

async function memberIds(): Promise<string[]> {
  return (await cluster.view(cluster.node('node01'))).members.map(({ id }) => id);
}

it('the leader removes a member that is dead, which joins anew when it comes back, and keeps three voters', async () => {
  const [first, third, fourth] = ['node01', 'node03', 'node04'].map((id) => cluster.node(id));
  if (first === undefined || third === undefined || fourth === undefined) {
    throw new Error('four nodes were started');
  }
  expect(await memberIds()).toHaveLength(4);
  const aliveMs = performance.now();
  await read(fourth, 'a', 'consistent');
  await fourth.stop('SIGKILL');
  await first.until(async () => (await memberIds()).length === 3, 'rid of the dead member');
  // The leader looks at its members once a second, so it can miss the last contact.
  expect(performance.now() - aliveMs).toBeGreaterThan(deadAfterMs / 2);
  expect(await memberIds()).toEqual(['node01', 'node02', 'node03']);
  const logs = await Promise.all(cluster.nodes.map((node) => readFile(node.logFile, 'utf8')));
  expect(logs.join()).toContain(`the leader had no contact with node04 for ${deadAfterMs} ms and removes it`);

  await third.stop('SIGKILL');
  // If it was the leader, a write on its way there would have an unknown outcome.
  await first.until(async () => ![null, third.id].includes((await cluster.view(first)).leaderId), 'led by a survivor');
  expect(await tryPut(first, 'a', 'kept')).toBe('acknowledged');
  fourth.start('-join', first.addresses.http);
  await fourth.ready();
  expect(await read(fourth, 'a', 'consistent')).toBe('kept');
  // With four voters again the third is one too many: only now is it removed.
  await first.until(async () => !(await memberIds()).includes('node03'), 'rid of the second dead member');
  expect(await memberIds()).toEqual(['node01', 'node02', 'node04']);
});
