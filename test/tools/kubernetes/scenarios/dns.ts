import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectSecurely, incarnationOf, leaderOf, nodePid, raftctl, shareProcesses, untilReady } from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { expectUnharmed, freeze, untilServing } from './freeze.js';
import { holderOf, installWithShop, startWork } from './identity.js';

const outageMs = 120_000;
/** Long enough for all connections of the node to close. */
const nodeFreezeMs = 15_000;

/** Open connections need no DNS, so the scenario also breaks them. */
export const frozenDns: Scenario = {
  name: 'frozen-dns',
  needs: ['dns-pid'],
  runsAlone: true,
  async run(context) {
    const { shell, steps, writer, options, defer } = context;
    await installWithShop(shell);
    await shareProcesses(shell);
    await shell.run('kubectl rollout status statefulset/raftdb --timeout=3m');
    await untilServing(shell, 3);
    await connectSecurely(context);
    await writer.startTraffic();
    const before = [await startWork(shell), await incarnationOf(shell)];

    const signalDns = (signal: NodeJS.Signals): void => void process.kill(Number(options['dns-pid']), signal);
    defer(signalDns.bind(undefined, 'SIGCONT'));
    signalDns('SIGSTOP');
    const outage = sleep(outageMs);
    for (const turn of ['first', 'second']) {
      await steps.fault(`without DNS, freeze the ${turn} leader`, async () => {
        await freeze(shell, await leaderOf(shell), () => sleep(nodeFreezeMs));
        await shell.until(`${raftctl} status`, /DNS lookups of raftdb-/);
        await untilServing(shell, 3);
      });
    }
    assert.deepEqual([await holderOf(shell), await incarnationOf(shell)], before);
    await steps.fault('without DNS, kill the leader', async () => {
      await shell.attempt(`kubectl exec ${await leaderOf(shell)} -- sh -c 'kill -KILL ${nodePid}'`);
      await outage;
      assert.notEqual(await incarnationOf(shell), before[1], 'no container has restarted');
      await shell.until(`${raftctl} put shop/greeting again`);
      await shell.until('kubectl exec shop -- cat /tmp/watch', /again/);
    });
    await steps.fault('DNS returns', async () => {
      signalDns('SIGCONT');
      await untilReady(shell, 3);
      await shell.until(`${raftctl} status`, /The cluster is healthy/);
    });
    assert.equal(await holderOf(shell), before[0]);
    await expectUnharmed(context);
  },
};
