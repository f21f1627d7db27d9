import { format, resolveConfig } from 'prettier';
import { Metrics } from '../src/platform/metrics/metrics.js';

interface Described {
  readonly name: string;
  readonly help: string;
  readonly type: unknown;
  readonly labelNames?: readonly string[];
}

/** The text of docs/reference/metrics.md, made from the instruments of a node. */
export async function metricsPage(): Promise<string> {
  const { registry } = new Metrics();
  const all = registry.getMetricsAsArray() as unknown as readonly Described[];
  const own = all.filter(({ name }) => name.startsWith('raftdb_'));
  const text = [
    '# Metrics',
    '',
    '<!-- Made from src/platform/metrics/metrics.ts by `npm run docs:make`; change it there. -->',
    '',
    'Every node serves `GET /metrics` in the Prometheus text format, even without a leader. Unknown values are absent.',
    '',
    ...[...new Set(own.map(({ type }) => String(type)))].flatMap((type) => [
      `## ${type.charAt(0).toUpperCase()}${type.slice(1)}s`,
      '',
      ...own.filter((metric) => metric.type === type).map(entry),
      '',
    ]),
    'The metrics of the process have the names of prom-client, such as',
    '`nodejs_eventloop_lag_p99_seconds`, `process_resident_memory_bytes` and `nodejs_gc_duration_seconds`.',
    'The lag can miss up to 250 ms of the time for which an idle process was suspended.',
    '',
    'An outcome is `ok` or an [error code](errors.md) in lower case. `outcome_unknown` and `timeout` do not count as refusals.',
    '',
  ].join('\n');
  return format(text, { ...(await resolveConfig(import.meta.url)), parser: 'markdown' });
}

function entry({ name, help, labelNames = [] }: Described): string {
  return `- \`${name}${labelNames.length === 0 ? '' : `{${labelNames.join(',')}}`}\`: ${help}`;
}
