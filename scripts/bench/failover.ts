import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { projectFolder } from '../../test/support/cluster/build.js';
import { builtClientUrl } from './built-client.js';
import { command, readNames } from './command.js';
import { faultNames, faults, setupNames } from './failover/plan.js';
import type { Outcome, Plan } from './failover/plan.js';
import { missesOf, summaryOf } from './failover/summary.js';
import type { Table } from './figures.js';
import { etcdVersion } from './systems/etcd.js';

/** For a run to start its cluster and to complete its last calls. */
const RUN_OVERHEAD_MS_MAX = 120_000;

const defaults = {
  only: setupNames.join(','),
  faults: faultNames.join(','),
  runs: 5,
  seconds: 12,
  'event-wait': 2,
  // The timeout of raftdb's client. etcd3 retries after etcd's own timeout of 7 seconds, but not after a deadline.
  'etcd-attempt-ms': 15_000,
  from: projectFolder,
};

/** What applications notice when one of three nodes fails. Exits with 1 if raftdb misses a requirement. */
export const failover = command(defaults, async (flags) => {
  builtClientUrl(flags.from);
  const common = {
    build: resolve(flags.from),
    faultMs: flags.seconds * 1000,
    eventWaitMs: flags['event-wait'] * 1000,
    etcdAttemptMs: flags['etcd-attempt-ms'],
  };
  const version = etcdVersion();
  const titles = {
    endpoints: 'raftdb, all endpoints',
    balanced: 'raftdb, one balanced address',
    etcd: `etcd ${version ?? ''}, npm etcd3, ${common.etcdAttemptMs} ms per attempt`,
  };
  const tables: Record<string, Table> = {};
  const misses: Record<string, object> = {};
  for (const setup of readNames(flags.only, setupNames)) {
    if (setup === 'etcd' && version === null) {
      console.log('etcd is not on the PATH, and is left out.');
      continue;
    }
    const rows: Record<string, object> = {};
    for (const name of readNames(flags.faults, faultNames)) {
      const label = `${setup}, ${name}`;
      const runs = await repeat(label, flags.runs, { ...common, setup, fault: faults[name] });
      rows[name] = summaryOf(runs);
      const missed = setup === 'etcd' ? [] : missesOf(runs, faults[name]);
      if (missed.length > 0) {
        misses[label] = { reason: missed.join('; ') };
        process.exitCode = 1;
      }
    }
    tables[`${titles[setup]}: median (worst) in s`] = rows;
  }
  return { tables: { ...tables, 'MISSED REQUIREMENTS': misses } };
});

async function repeat(label: string, count: number, plan: Plan): Promise<Outcome[]> {
  const runs: Outcome[] = [];
  while (runs.length < count) {
    const run = await runInNamespace(plan);
    const figures = Object.entries(summaryOf([run])).map((figure) => figure.join(' '));
    console.log([`${label}: ${figures.join(', ')}`, ...run.errors].join('\n  '));
    runs.push(run);
  }
  return runs;
}

/** The namespace has no route to this machine's network, and ends with the run. */
async function runInNamespace(plan: Plan): Promise<Outcome> {
  const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user'];
  const program = fileURLToPath(new URL('failover/run-process.ts', import.meta.url));
  const running = promisify(execFile)(
    'unshare',
    [...asRoot, '--net', process.execPath, '--import', 'tsx', program, JSON.stringify(plan)],
    {
      // etcd and gRPC would look for a proxy that the namespace does not have.
      env: Object.fromEntries(Object.entries(process.env).filter(([name]) => !/_proxy$/i.test(name))),
      timeout: plan.faultMs + plan.eventWaitMs + RUN_OVERHEAD_MS_MAX,
    },
  );
  const stop = (): void => void running.child.kill();
  process.once('exit', stop);
  const { stdout, stderr } = await running.finally(() => process.off('exit', stop));
  process.stderr.write(stderr);
  return JSON.parse(stdout) as Outcome;
}
