import { at } from '../../../../src/shared/lib/assert.js';
import { Applications } from '../cluster/applications.js';
import { nowMs } from '../holders/settings.js';
import { hostOf } from '../site/certificates.js';
import type { ClientParts } from '../workload/client.js';
import { activities, applicationName } from './protocol.js';
import type { Activity, Step } from './protocol.js';

/** Judges what a running application sees: no failure in the calm phase, and a recovery from all other faults. */
export class Availability {
  private readonly application: Applications<Step>;
  private readonly succeededMs = new Map<Activity, number>();
  private isCalm = false;

  constructor(private readonly parts: ClientParts) {
    this.application = new Applications(parts, 'availability', (step) => {
      this.take(step);
    });
  }

  /** The ID of the node that last responded to the application. */
  get nodeInUse(): string {
    const { nodes } = this.parts.cluster;
    const endpoint = this.application.reports.at(-1)?.endpoint ?? '';
    return (nodes.find(({ id }) => endpoint.includes(id)) ?? at(nodes, 0)).id;
  }

  /** Resolves when the application works. */
  async start(): Promise<void> {
    const { cluster } = this.parts;
    const endpoints = cluster.nodes.map((node) => `${hostOf(node.id)}:${cluster.clientPort(applicationName, node)}`);
    await this.application.start([{ name: applicationName, seed: 0, endpoints }]);
    await this.works();
  }

  /** Makes every failure a finding, until the faults and the calls that met them have ended. */
  async expectNoFailure(faults: () => Promise<void>): Promise<void> {
    this.isCalm = true;
    await faults();
    await this.works();
    this.isCalm = false;
  }

  /** Waits until the application has recovered, and lets it exit. */
  async finish(): Promise<void> {
    await this.works();
    this.application.finish();
    await this.parts.cluster.until(
      () => Promise.resolve(!this.application.isRunning),
      'the application has not exited',
    );
  }

  stop(): Promise<void> {
    return this.application.kill();
  }

  /** Waits for a success of each activity, unless the run has already failed. */
  private async works(): Promise<void> {
    const { cluster, recorder } = this.parts;
    const sinceMs = nowMs();
    for (const activity of activities) {
      const isOver = (): boolean => (this.succeededMs.get(activity) ?? 0) > sinceMs || recorder.findings.length > 0;
      await cluster.until(() => Promise.resolve(isOver()), `the application's ${activity} does not work`);
    }
  }

  private take({ activity, endMs, error }: Step): void {
    const { recorder } = this.parts;
    recorder.note(`application steps ${error === null ? 'ok' : 'failed'}${this.isCalm ? ' in the calm phase' : ''}`);
    if (error === null) {
      this.succeededMs.set(activity, endMs);
    } else if (this.isCalm) {
      recorder.find({ check: 'availability', text: `the application's ${activity} failed with ${error}` });
    }
  }
}
