import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { environmentWithoutSettings } from '../../../support/cluster/launched-node.js';
import { bundleProgram } from '../cluster/bundle-program.js';
import type { ClientParts } from '../workload/client.js';
import type { Report } from './reports.js';

/** What an application is started with. */
export interface ApplicationPlan {
  readonly name: string;
  readonly seed: number;
  readonly endpoints: readonly string[];
}

/** The processes of `application.ts` and their reports, which are also written to `reports.jsonl`. */
export class Applications {
  readonly reports: Report[] = [];
  private readonly children = new Set<ChildProcess>();
  private isFinishing = false;

  constructor(private readonly parts: ClientParts) {}

  get isRunning(): boolean {
    return this.children.size > 0;
  }

  async start(plans: readonly ApplicationPlan[]): Promise<void> {
    // Beside the server, the program resolves the packages of the checkout under test.
    const program = join(this.parts.cluster.plan.program, '..', 'application.mjs');
    await bundleProgram(new URL('application.ts', import.meta.url), program, ['--packages=external']);
    for (const plan of plans) {
      this.startOne(program, plan);
    }
  }

  /** Asks every application to complete its calls and exit. */
  finish(): void {
    this.isFinishing = true;
    this.children.forEach((child) => child.send('finish', () => undefined));
  }

  async kill(): Promise<void> {
    this.children.forEach((child) => child.kill('SIGKILL'));
    await Promise.all([...this.children].map((child) => once(child, 'close')));
  }

  private startOne(program: string, plan: ApplicationPlan): void {
    const { cluster, recorder } = this.parts;
    const log = openSync(join(cluster.plan.folder, 'applications.log'), 'a');
    const child = fork(program, [JSON.stringify(plan)], {
      execArgv: [],
      stdio: ['ignore', log, log, 'ipc'],
      env: { ...environmentWithoutSettings(), NODE_OPTIONS: '' },
    });
    closeSync(log);
    this.children.add(child);
    child.on('message', (report: Report) => {
      this.reports.push(report);
      appendFileSync(join(cluster.plan.folder, 'reports.jsonl'), `${JSON.stringify(report)}\n`);
    });
    child.once('close', (code) => {
      this.children.delete(child);
      if (!child.killed && !(this.isFinishing && code === 0)) {
        recorder.find({ check: 'processes', text: `application ${plan.name} crashed: see applications.log` });
      }
    });
  }
}
