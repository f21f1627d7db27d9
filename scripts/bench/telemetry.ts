import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { command } from './command.js';
import type { Findings } from './command.js';
import { atLeast, medians, rateRatio } from './figures.js';
import { roundsInTurns, runBlock } from './load/block.js';
import { put } from './load/workloads.js';
import { metricOf, withRaftdb } from './systems/raftdb.js';
import type { System } from './systems/system.js';

const defaults = { blocks: 11, seconds: 2, 'warm-up': 6, nodes: 3 };

/** PUT with every request logged to a file, and with 1 % of them traced, beside a cluster with neither, in alternating blocks. */
export const telemetry = command(defaults, async (flags) => {
  const receiver = createServer((request, response) => request.resume().on('end', () => response.end()));
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const env = {
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`,
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.01',
  };
  const untraced = { nodeCount: flags.nodes, env: { OTEL_SDK_DISABLED: 'true' } };
  try {
    return await withRaftdb(untraced, (plain) =>
      withRaftdb({ ...untraced, flags: ['--log-requests', 'all'] }, (logged) =>
        withRaftdb({ nodeCount: flags.nodes, env }, (traced) => measure([logged, plain, traced], flags)),
      ),
    );
  } finally {
    receiver.close();
  }
});

async function measure(
  systems: readonly [logged: System, plain: System, traced: System],
  flags: typeof defaults,
): Promise<Findings> {
  const workload = put({ clients: 64 });
  await roundsInTurns(systems, 1, (system) => runBlock(system, workload, flags['warm-up']));
  const [logged = [], plain = [], traced = []] = await roundsInTurns(systems, flags.blocks, (system) =>
    runBlock(system, workload, flags.seconds),
  );
  const counts = {
    linesDropped: await sumOf(systems[0], 'raftdb_log_lines_dropped_total'),
    spansExported: await sumOf(systems[2], 'raftdb_trace_spans_total{outcome="exported"}'),
    spansDropped: await sumOf(systems[2], 'raftdb_trace_spans_total{outcome="dropped"}'),
  };
  return {
    tables: {
      [workload.name]: { neither: medians(plain), 'request log': medians(logged), 'traces at 1 %': medians(traced) },
      delivery: { 'all nodes': counts },
    },
    goals: [
      atLeast(0.9, 'PUT with the full request log: without', rateRatio(logged, plain)),
      atLeast(0.9, 'PUT with traces sampled at 1 %: without', rateRatio(traced, plain)),
    ],
  };
}

async function sumOf(system: System, metric: string): Promise<number> {
  const values = await Promise.all((await system.urls()).map((url) => metricOf(url, metric)));
  return values.reduce((sum, value) => sum + value, 0);
}
