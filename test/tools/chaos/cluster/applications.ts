import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { environmentWithoutSettings } from '../../../support/cluster/launched-node.js';
import type { Site } from '../site/site.js';
import type { ClientParts } from '../workload/client.js';
import { bundleProgram } from './bundle-program.js';

/** What an application is started with. */
export interface ApplicationPlan {
  readonly name: string;
  readonly seed: number;
  readonly endpoints: readonly string[];
}

/** The JSON on its command line. */
export type ApplicationArgument = ApplicationPlan & Pick<Site, 'access'>;

/** The processes of `KIND/application.ts`. Their reports are also written to `KIND.jsonl`, and their output to `KIND.log`. */
export class Applications<Report> {
  readonly reports: Report[] = [];
  private readonly children = new Set<ChildProcess>();
  private isFinishing = false;

  constructor(
    private readonly parts: ClientParts,
    private readonly kind: 'holders' | 'availability',
    private readonly onReport?: (report: Report) => void,
  ) {}

  get isRunning(): boolean {
    return this.children.size > 0;
  }

  async start(plans: readonly ApplicationPlan[]): Promise<void> {
    // Beside the server, the program resolves the packages of the checkout under test.
    const program = join(this.parts.cluster.plan.program, '..', `${this.kind}.mjs`);
    await bundleProgram(new URL(`../${this.kind}/application.ts`, import.meta.url), program, ['--packages=external']);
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
    const log = openSync(join(cluster.plan.folder, `${this.kind}.log`), 'a');
    const { site } = cluster.plan;
    const { launcher, env } = site.machine(plan.name);
    const argument: ApplicationArgument = { ...plan, access: site.access };
    const child = spawn(launcher[0], [...launcher.slice(1), program, JSON.stringify(argument)], {
      stdio: ['ignore', log, log, 'ipc'],
      env: { ...environmentWithoutSettings(), ...env },
    });
    closeSync(log);
    this.children.add(child);
    child.on('message', (report: Report) => {
      this.reports.push(report);
      this.onReport?.(report);
      appendFileSync(join(cluster.plan.folder, `${this.kind}.jsonl`), `${JSON.stringify(report)}\n`);
    });
    child.once('close', (code) => {
      this.children.delete(child);
      if (!child.killed && !(this.isFinishing && code === 0)) {
        recorder.find({ check: 'processes', text: `application ${plan.name} crashed: see ${this.kind}.log` });
      }
    });
  }
}
