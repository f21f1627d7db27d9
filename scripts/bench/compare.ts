import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import type { PostgresServer } from '../../test/support/postgres/postgres-server.js';
import { builtClientUrl } from './built-client.js';
import { command, readNames, UsageError } from './command.js';
import { buildsIn, programIn } from './compare/builds.js';
import { chartOf } from './compare/chart.js';
import { ClientProgram } from './compare/client-program.js';
import { comparedWorkloads } from './compare/compared-workloads.js';
import type { ComparedWorkload } from './compare/compared-workloads.js';
import { hasH2load, runGrpcBlock } from './compare/etcd-grpc.js';
import { comparisonTables } from './compare/ratios.js';
import type { Comparison } from './compare/ratios.js';
import { fill, roundsInTurns, runBlock } from './load/block.js';
import type { Block } from './load/block.js';
import { KEYS } from './load/workloads.js';
import { hasWrk } from './load/wrk.js';
import { startBare } from './systems/bare.js';
import { startEtcd } from './systems/etcd.js';
import { startPostgres } from './systems/postgres.js';
import { RaftdbCluster } from './systems/raftdb.js';
import type { System } from './systems/system.js';

const names = Object.keys(comparedWorkloads) as (keyof typeof comparedWorkloads)[];

const defaults = {
  from: '',
  only: names.filter((name) => name !== 'bulk16').join(','),
  rounds: 6,
  seconds: 10,
  'warm-up': 6,
  node: process.execPath,
  'no-etcd': false,
  bare: false,
  postgres: false,
  chart: '',
};

/** A system, and how it is measured. Without `program` a load generator makes all requests, and without `run` only the program does. */
interface Contender {
  readonly name: string;
  readonly system: System;
  readonly run?: typeof runBlock;
  readonly program?: ClientProgram;
}

/** This build beside other builds and etcd, three nodes each, in alternating blocks. */
export const compare = command(defaults, async (flags) => {
  const workloads = readNames(flags.only, names).map((name): ComparedWorkload => comparedWorkloads[name]);
  const builds = buildsIn(flags.from);
  if (flags.rounds === 0 || flags.seconds === 0) {
    throw new UsageError('--rounds and --seconds are at least 1');
  }
  if (!hasWrk()) {
    throw new UsageError('compare needs wrk on the PATH');
  }
  const nodeVersion = execFileSync(flags.node, ['--version'], { encoding: 'utf8' }).trim();
  const caption = `3 nodes and their clients on ${cpus().length} cores, values of 256 bytes, Node.js ${nodeVersion}`;
  console.log(caption);
  const contenders: Contender[] = [];
  const servers: PostgresServer[] = [];
  try {
    for (const [name, folder] of builds) {
      const client = workloads.some(({ isByClient }) => isByClient) ? builtClientUrl(folder) : null;
      const system = await RaftdbCluster.start({
        env: flags.postgres ? await startPostgres(servers) : {},
        program: programIn(folder),
        launchers: Array.from({ length: 3 }, () => [flags.node]),
      });
      contenders.push({
        name,
        system,
        run: runBlock,
        program: client === null ? undefined : new ClientProgram(client, flags.node),
      });
    }
    contenders.push(...(flags['no-etcd'] ? [] : await etcdContenders(flags.node)));
    for (const name of flags.bare ? (['NestJS', 'node:http'] as const) : []) {
      contenders.push({ name: `bare ${name}`, system: await startBare(name, flags.node), run: runBlock });
    }
    const comparison = await measure(contenders, workloads, flags);
    if (flags.chart !== '') {
      writeFileSync(flags.chart, chartOf(comparison, caption));
    }
    return { tables: comparisonTables(comparison) };
  } finally {
    contenders.forEach(({ program }) => program?.stop());
    await Promise.all(systemsOf(contenders).map((system) => system.stop()));
    await Promise.all(servers.map((server) => server.stop()));
  }
});

async function etcdContenders(node: string): Promise<Contender[]> {
  const system = await startEtcd();
  if (system === null) {
    console.log('etcd is left out: it is not on the PATH.');
    return [];
  }
  const { name } = system;
  const byEtcd3 = { name: `${name}, npm etcd3`, system, program: new ClientProgram('etcd3', node) };
  if (!hasH2load()) {
    console.log("etcd's native gRPC is left out: h2load (nghttp2-client) is not on the PATH.");
    return [byEtcd3];
  }
  return [{ name: `${name}, native gRPC`, system, run: runGrpcBlock }, byEtcd3];
}

async function measure(
  contenders: readonly Contender[],
  workloads: readonly ComparedWorkload[],
  { rounds, seconds, 'warm-up': warmUpSeconds }: typeof defaults,
): Promise<Comparison> {
  for (const system of systemsOf(contenders)) {
    await fill(system, KEYS);
  }
  const comparison: Record<string, Record<string, Block[]>> = {};
  const warmPaths = new Set<string>();
  for (const workload of workloads) {
    console.log(`${workload.name} ...`);
    const runners = contenders.flatMap((contender) => runnerOf(contender, workload) ?? []);
    // A lone call runs other code than a batch, and one caller alone would take minutes to warm it up.
    const warming: ComparedWorkload = { ...workload, clients: 16, isApart: workload.clients === 1 };
    const path = `${workload.group} ${workload.isByClient} ${warming.isApart}`;
    const warmingSeconds = warmPaths.has(path) ? Math.min(1, warmUpSeconds) : warmUpSeconds;
    warmPaths.add(path);
    for (const { system, run } of warmingSeconds > 0 ? runners : []) {
      // Few clients make many batches, so that the code for a batch is compiled as well as that for a request.
      await run(system, warming, warmingSeconds);
    }
    const blocks = await roundsInTurns(runners, rounds, ({ system, run }) => run(system, workload, seconds));
    comparison[workload.name] = Object.fromEntries(runners.map(({ name }, place) => [name, blocks[place] ?? []]));
  }
  return comparison;
}

/** Null if the contender has no part in this workload. */
function runnerOf(
  { name, system, run, program }: Contender,
  { isByClient }: ComparedWorkload,
): Required<Omit<Contender, 'program'>> | null {
  const chosen = isByClient === true && program !== undefined ? program.run.bind(program) : run;
  return chosen === undefined ? null : { name, system, run: chosen };
}

function systemsOf(contenders: readonly Contender[]): System[] {
  return [...new Set(contenders.map(({ system }) => system))];
}
