import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { follow } from '../manual.js';
import {
  connectSecurely,
  expectImage,
  incarnationOf,
  installPrevious,
  previousAllKeys,
  raftctl,
  writeSecuredValues,
} from '../scenario.js';
import type { Scenario } from '../scenario.js';
import { apply, change } from '../values.js';

const inApp = 'kubectl exec --stdin checkout --container app --';

export const sidecar: Scenario = {
  name: 'sidecar',
  needs: ['previous-image', 'previous-chart'],
  async run(context) {
    const { shell, steps, options, print, defer } = context;
    await writeSecuredValues(shell);
    await installPrevious(context, '--set secure=true');
    await connectSecurely(context, previousAllKeys);
    await follow(shell, '../guides/other-languages#Run the proxy as a sidecar');
    await shell.until('kubectl logs checkout --container app', /^20\d /);
    assert.equal(await shell.run(`${raftctl} get shop/checkout`), 'open');
    await shell.refused(`${inApp} ls /var/run/raftdb`);

    await build({
      entryPoints: [fileURLToPath(new URL('../plain-client.ts', import.meta.url))],
      outfile: join(shell.folder, 'plain-client.mjs'),
      format: 'esm',
    });
    await shell.run(`${inApp} sh -c 'cat > /tmp/plain-client.mjs' < plain-client.mjs`);
    const proxy = `kubectl get pod checkout --output jsonpath='{..initContainerStatuses[*].containerID}'`;
    const before = [await shell.run(proxy), await incarnationOf(shell, 'pod checkout')];
    const client = shell.start(`exec ${inApp} node /tmp/plain-client.mjs`);
    defer(() => void client.kill());
    const ended = Promise.all([text(client.stdout), text(client.stderr), once(client, 'close')]);
    await shell.until(`${raftctl} get shop/orders/0`);

    await steps.planned('upgrade under a program without retries', async () => {
      await shell.run(apply);
      await expectImage(shell, options.image);
    });
    client.stdin.end();
    const [report, errors] = await ended;
    assert.equal(client.exitCode, 0, errors);
    const { writes, slowestMs } = JSON.parse(report) as { writes: number; slowestMs: number };
    print(`${writes} writes and events through the proxy, slowest write ${Math.round(slowestMs)} ms`);
    assert.ok(slowestMs <= options.pauseMsMax, `a write took ${Math.round(slowestMs)} ms`);
    assert.deepEqual([await shell.run(proxy), await incarnationOf(shell, 'pod checkout')], before);

    await steps.planned('the proxy is refused once access is deleted', async () => {
      await change(shell, { access: undefined });
      const status = `fetch('http://127.0.0.1:8090/key/shop/checkout').then(({ status }) => console.log(status))`;
      assert.equal(await shell.run(`${inApp} node --eval "${status}"`), '401');
    });
    // Within less than the grace period, so both containers have stopped by themselves.
    await shell.run('kubectl delete pod checkout --timeout=20s');
  },
};
