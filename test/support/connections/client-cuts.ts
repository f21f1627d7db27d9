import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { until } from '../eventually.js';
import { openConnections } from './open-connections.js';
import type { ProbedNode } from './probed-node.js';
import { Testbed } from './testbed.js';

const program = fileURLToPath(new URL('client-program.mjs', import.meta.url));

/**
 * Defines the tests that cut the connections of the client, which runs in a process of its own.
 *
 * @param outcomes - By operation of the program: its outcome without a cut, and any others that a cut may cause.
 */
export function testClientCuts(outcomes: Readonly<Record<string, readonly string[]>>, stride?: number): void {
  let testbed: Testbed;
  let node: ProbedNode;

  beforeAll(async () => {
    testbed = await Testbed.create();
    node = await testbed.node('accept');
    await node.request('PUT', '/key/a', '1');
  });

  afterAll(() => testbed.destroy());

  const cases = ['http', 'https'].flatMap((scheme) =>
    Object.entries(outcomes).map(([operation, allowed]) => ({ scheme, operation, allowed })),
  );

  it.each(cases)('outlives cuts of its $operation over $scheme', async ({ scheme, operation, allowed }) => {
    const proxy = await testbed.proxy(node.ports.http);
    const child = fork(program, [`${scheme}://${proxy.address}`, testbed.caFile], { execArgv: [] });
    testbed.defer(() => child.kill('SIGKILL'));
    const exit = once(child, 'exit').then(([code, signal]) => [`exit ${String(code ?? signal)}`]);
    const run = async (message = operation): Promise<unknown> => {
      child.send(message);
      return (await Promise.race([once(child, 'message'), exit]))[0];
    };

    expect(await run()).toBe(allowed[0]);
    await proxy.sweep(async () => {
      expect(allowed).toContain(await run());
    }, stride);

    // A probe, such as that for batches, can be retried after its call has ended. It leaves an intact connection in the pool.
    await until(async () => (await run('busy')) === false, 'the client is idle');
    await until(async () => {
      proxy.cutAll('close');
      return (await openConnections(child.pid)) === 0;
    }, 'the client has no connections');
    await node.expectHealthy();
    child.disconnect();
    expect(await exit).toEqual(['exit 0']);
  });
}
