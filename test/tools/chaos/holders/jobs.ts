import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Random } from '../../../../src/shared/lib/random.js';
import { environmentWithoutSettings } from '../../../support/cluster/launched-node.js';
import { pick, pickWeighted, spread } from '../../../support/draw.js';
import { interruptibleSleep } from '../schedule.js';
import type { ClientParts } from '../workload/client.js';
import { holdersPrefix, timeoutMs, ttlMs } from './settings.js';

/** A machine that runs jobs. */
export interface JobHost {
  readonly name: string;
  readonly endpoints: readonly string[];
  /** Cuts it off from all nodes for longer than the TTL. */
  readonly cutOff: () => Promise<void>;
}

/** What happens to raftctl once its job has started, by weight. */
const fates = [
  [5, 'nothing'],
  [2, 'cut'],
  [1, 'SIGTERM'],
  [1, 'SIGINT'],
  [1, 'SIGHUP'],
] as const;

/** Steps of 100 ms of a job that outlasts its lock unless it is stopped. */
const longJobSteps = 70;

/** Pause between two jobs of a host, in milliseconds. */
const pauseMs = 300;

/** Runs `job.sh` under the built `raftctl lock`. All processes append to one journal, so its lines are in real-time order. */
export class Jobs {
  /** Jobs that have begun their work. */
  started = 0;
  private readonly children = new Set<ChildProcess>();
  private readonly journalFile: string;

  constructor(private readonly parts: ClientParts) {
    this.journalFile = join(parts.cluster.plan.folder, 'jobs.txt');
    appendFileSync(this.journalFile, '');
  }

  get isRunning(): boolean {
    return this.children.size > 0;
  }

  get journal(): string[] {
    return readFileSync(this.journalFile, 'utf8').split('\n');
  }

  /** Starts one job after the other until the signal aborts, and resolves when the last one has ended. */
  async run(host: JobHost, signal: AbortSignal): Promise<void> {
    const random = this.parts.random.fork();
    for (let number = 1; !signal.aborted; number += 1) {
      await this.runOne(host, `${host.name}-${number}`, random);
      await interruptibleSleep(pauseMs, signal);
    }
  }

  /** Signals every raftctl. A job that survives it ends after its steps. */
  signal(signal: NodeJS.Signals): void {
    this.children.forEach((child) => child.kill(signal));
  }

  private async runOne(host: JobHost, job: string, random: Random): Promise<void> {
    const fate = pickWeighted(random, fates);
    const steps = fate === 'cut' ? longJobSteps : spread(random, { from: 5, to: 20 });
    const manner = pick(random, ['obedient', 'stubborn']);
    const child = this.spawnRaftctl(host, job, [String(steps), manner]);
    let outage = Promise.resolve();
    child.stdout?.once('data', () => {
      this.started += 1;
      if (fate === 'cut') {
        outage = host.cutOff();
      } else if (fate !== 'nothing') {
        child.kill(fate);
      }
    });
    child.once('exit', (code, signal) => {
      appendFileSync(this.journalFile, `exit ${job} ${String(signal ?? code)} ${manner} ${fate}\n`);
    });
    this.children.add(child);
    // The pipe closes with the last process of the job.
    await once(child, 'close');
    this.children.delete(child);
    await outage;
  }

  private spawnRaftctl({ name, endpoints }: JobHost, job: string, jobArgs: readonly string[]): ChildProcess {
    const { folder, program, site } = this.parts.cluster.plan;
    const { launcher, env } = site.machine(name, new URL('heartbeat.mjs', import.meta.url));
    const args = [
      ...launcher.slice(1),
      join(program, '../../packages/cli/dist/raftctl.js'),
      ...['--endpoints', endpoints.join(), '--cacert', site.certificates.caFile, '--timeout', `${timeoutMs}ms`],
      ...['lock', `${holdersPrefix}job`, '--ttl', `${ttlMs}ms`, '--value', job],
      ...['--', 'sh', fileURLToPath(new URL('job.sh', import.meta.url)), ...jobArgs],
    ];
    const log = openSync(join(folder, 'raftctl.log'), 'a');
    const child = spawn(launcher[0], args, {
      // In a session of its own, as under cron, it behaves the same whether the run has a terminal or not.
      detached: true,
      stdio: ['ignore', 'pipe', log],
      env: { ...environmentWithoutSettings(), ...env, RAFTDB_TOKEN: site.token, JOURNAL: this.journalFile, JOB: job },
    });
    closeSync(log);
    return child;
  }
}
