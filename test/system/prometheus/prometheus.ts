import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, patienceMs } from '../../support/eventually.js';
import { hasHelm, render } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';
import type { Labels } from '../../support/helm/manifests.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { describeIf, hasProgram } from '../../support/optional.js';

const program = join(process.env.PROMETHEUS_BIN ?? '', 'prometheus');
export const promtool = join(process.env.PROMETHEUS_BIN ?? '', 'promtool');
export const describeWithPrometheus = describeIf(hasHelm && hasProgram(program) && hasProgram(promtool));

/** The labels that the chart's ServiceMonitor gives every target. */
export const release = { namespace: 'data', job: 'raftdb' };

const intervalMs = 500;

export interface Sample {
  readonly metric: Labels;
  readonly value: readonly [time: number, value: string];
}

/** All alerts of the chart. */
export function chartRules(): { readonly alert: string; readonly expr: string }[] {
  const set = { 'metrics.rules.enabled': true, 'metrics.rules.ignoredTokens': 'ci-\\\\d+', 'backup.enabled': true };
  return one(render({ set }), 'PrometheusRule').spec.groups.flatMap(({ rules }) => rules);
}

/** Configures a server that scrapes the nodes, and evaluates the chart's alerts without their `for`. */
export function writeAlertingConfig(folder: string, nodes: readonly NodeProcess[], token: string): void {
  const rules = chartRules().map((rule) => ({ ...rule, for: undefined }));
  const scrape = {
    job_name: 'nodes',
    scheme: 'https',
    tls_config: { ca_file: 'ca.crt' },
    authorization: { credentials: token },
    static_configs: nodes.map(({ id, addresses }) => ({
      targets: [addresses.http],
      labels: { ...release, pod: id },
    })),
  };
  const global = { scrape_interval: '1s', evaluation_interval: `${intervalMs}ms` };
  writeFileSync(join(folder, 'rules.yml'), JSON.stringify({ groups: [{ name: 'raftdb', rules }] }));
  writeFileSync(
    join(folder, 'prometheus.yml'),
    JSON.stringify({ global, rule_files: ['rules.yml'], scrape_configs: [scrape] }),
  );
}

/** A Prometheus server with the `prometheus.yml` of a folder. */
export class Prometheus {
  private readonly child: ChildProcess;
  private readonly closed: Promise<unknown>;
  private log = '';

  constructor(
    private readonly address: string,
    folder: string,
  ) {
    const args = ['--config.file=prometheus.yml', '--storage.tsdb.path=tsdb', `--web.listen-address=${address}`];
    this.child = spawn(program, args, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] });
    this.child.stderr?.on('data', (chunk: Buffer) => (this.log += String(chunk)));
    this.closed = once(this.child, 'close');
  }

  /** Log lines about rules that could not be evaluated, and annotations that could not be expanded. */
  get ruleErrors(): string[] {
    return this.log.split('\n').filter((line) => /Evaluating rule failed|Expanding alert template failed/.test(line));
  }

  /** Repeats a query, and `provoke` before it, until it has a result. */
  until(query: string, provoke?: () => Promise<unknown>): Promise<Sample[]> {
    let lastError = '';
    const failure = (): string => `no result for ${query}\n${lastError}\n${this.log.slice(-1000)}`;
    const read = async (): Promise<Sample[] | null> => {
      if (this.child.exitCode !== null) {
        throw new Error(failure());
      }
      await provoke?.();
      const samples = await this.query(query).catch((error: unknown) => {
        lastError = String(error);
        return [];
      });
      return samples.length > 0 ? samples : null;
    };
    return eventually(read, { failure, intervalMs: intervalMs / 2 });
  }

  /** The targets that it scrapes now. */
  async targets(): Promise<{ readonly scrapeUrl: string; readonly health: string }[]> {
    return (await this.get<{ activeTargets: [] }>('targets?state=active')).activeTargets;
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
  }

  private async query(query: string): Promise<Sample[]> {
    return (await this.get<{ result: Sample[] }>(`query?query=${encodeURIComponent(query)}`)).result;
  }

  private async get<Data>(path: string): Promise<Data> {
    const response = await fetch(`http://${this.address}/api/v1/${path}`, { signal: AbortSignal.timeout(patienceMs) });
    if (!response.ok) {
      throw new Error(await response.text());
    }
    return ((await response.json()) as { data: Data }).data;
  }
}
