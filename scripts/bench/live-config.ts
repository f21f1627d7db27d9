import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RaftdbClient } from '../../packages/client/src/index.js';
import { projectFolder } from '../../test/support/cluster/build.js';
import { builtClientUrl } from './built-client.js';
import { command, readNames, wholeNumber } from './command.js';
import { withRaftdb } from './systems/raftdb.js';

/** Concurrent puts; the same with a `copyFile`; the same with every tenth value invalid; one put after another. */
const SHAPES = ['burst', 'copy', 'invalid', 'trickle'] as const;

interface Run {
  readonly clientUrl: string;
  readonly endpoints: readonly string[];
  readonly shape: (typeof SHAPES)[number];
  readonly keys: number;
  readonly timeoutMs: number;
}

/** The time and the work until a `LiveConfig` in another process has followed a rewrite of all its keys. */
export const liveConfig = command(
  { from: projectFolder, keys: '1000,10000', only: SHAPES.join(','), 'seconds-max': 60 },
  (flags) =>
    withRaftdb({ nodeCount: 1 }, async (cluster) => {
      const common = {
        clientUrl: builtClientUrl(flags.from),
        endpoints: await cluster.urls(),
        timeoutMs: flags['seconds-max'] * 1000,
      };
      const rows: Record<string, object> = {};
      for (const shape of readNames(flags.only, SHAPES)) {
        for (const keys of flags.keys.split(',').map((text) => wholeNumber('keys', text))) {
          rows[`${shape}, ${keys} keys`] = await measure({ ...common, shape, keys });
        }
      }
      return { tables: { 'rewriting a folder': rows } };
    }),
);

async function measure({ clientUrl, endpoints, shape, keys, timeoutMs }: Run): Promise<object> {
  const prefix = `${shape}-${keys}/`;
  const names = Array.from({ length: keys }, (_, index) => `${prefix}routes/${index}`);
  const store = new RaftdbClient({ endpoints });
  await Promise.all(names.map((name) => store.put(name, { upstream: 'blue', weight: 1 })));
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-bench-'));
  const options = { clientUrl, endpoints, prefix, copyFile: shape === 'copy' ? join(folder, 'copy.json') : undefined };
  const app = fork(new URL('live-config-process.mjs', import.meta.url), [JSON.stringify(options)], { execArgv: [] });
  const message = (): Promise<unknown[]> => once(app, 'message', { signal: AbortSignal.timeout(timeoutMs) });
  try {
    await message();
    const startMs = performance.now();
    const report = message().catch(() => []);
    await rewrite(store, names, shape);
    await store.put(`${prefix}isComplete`, true);
    const writingMs = performance.now() - startMs;
    const [figures] = await report;
    const totalMs = figures === undefined ? Infinity : performance.now() - startMs;
    return { writingMs, totalMs, ...(figures as object | undefined) };
  } finally {
    app.kill('SIGKILL');
    await store.close();
    rmSync(folder, { recursive: true, maxRetries: 3 });
  }
}

async function rewrite(store: RaftdbClient, names: readonly string[], shape: Run['shape']): Promise<void> {
  const puts: Promise<unknown>[] = [];
  for (const [index, name] of names.entries()) {
    puts.push(store.put(name, { upstream: 'green', weight: shape === 'invalid' && index % 10 === 0 ? 'heavy' : 2 }));
    if (shape === 'trickle') {
      await puts.pop();
    }
  }
  await Promise.all(puts);
}
