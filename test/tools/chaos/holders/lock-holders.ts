import { setMaxListeners } from 'node:events';
import { at } from '../../../../src/shared/lib/assert.js';
import { exponential, pick, shuffled } from '../../../support/draw.js';
import { Applications } from '../cluster/applications.js';
import { passing } from '../network/link.js';
import { between, bothWays } from '../network/network.js';
import { interruptibleSleep } from '../schedule.js';
import { Client } from '../workload/client.js';
import type { ClientParts } from '../workload/client.js';
import type { Finding } from '../workload/observation.js';
import type { Workload } from '../workload/workload.js';
import { putKey } from '../workload/writes.js';
import { attemptFaults, AttemptProxies } from './attempt-proxies.js';
import { checkCandidates, checkJobs, checkOverlaps, checkPeriods, idleUsages } from './checks.js';
import { Jobs } from './jobs.js';
import type { Report } from './reports.js';
import { holdersPrefix, nowMs, outageMs, timeoutMs } from './settings.js';

/** One writer, two hosts of raftctl, and at least two applications. */
export const holderClientsMin = 5;

/** Mean pauses between two writes, and between two cuts of an application, in milliseconds. */
const writePauseMs = 300;
const cutPauseMs = 15_000;

/** Pieces of work that a run needs at least: in all, and for each second of faults. */
const worksMin = 50;
const worksPerSecondMin = 1;

/**
 * Locks as users hold them: Nest applications on the built client, and jobs under the built raftctl. No write is fenced,
 * since that would hide a second holder: the checks go by when the work really ran.
 */
export class LockHolders implements Workload {
  private readonly proxies: AttemptProxies;
  private readonly applications: Applications<Report>;
  private readonly jobs: Jobs;
  private readonly writer: Client;
  private readonly stopping = new AbortController();
  private readonly running: Promise<void>[] = [];
  private startedMs = 0;

  constructor(
    private readonly names: readonly string[],
    private readonly parts: ClientParts,
  ) {
    const own = (): ClientParts => ({ ...parts, random: parts.random.fork() });
    setMaxListeners(0, this.stopping.signal);
    this.proxies = new AttemptProxies(own());
    this.applications = new Applications(parts, 'holders');
    this.jobs = new Jobs(own());
    this.writer = new Client(at(names, 0), own());
  }

  /** Resolves when the applications work, so that a slow start does not use up the time of the faults. */
  async start(): Promise<void> {
    const { cluster, random } = this.parts;
    const plans = [];
    for (const name of this.names.slice(1)) {
      plans.push({ name, seed: random.uint32(), endpoints: shuffled(random, await this.proxies.listen(name)) });
    }
    for (const host of plans.splice(0, 2)) {
      this.running.push(this.jobs.run({ ...host, cutOff: () => this.cutOff(host.name) }, this.stopping.signal));
    }
    await this.applications.start(plans);
    await cluster.until(() => Promise.resolve(this.workCount > 0), 'no application works');
    this.startedMs = nowMs();
    this.proxies.isFaulty = true;
    this.running.push(this.write(), this.cutOffInTurns(plans.map(({ name }) => name)));
  }

  /** Whatever faults were drawn, a run ends with an outage of the whole store, after which all work has to resume. */
  async finish(): Promise<void> {
    const { cluster, recorder } = this.parts;
    const works = Math.max(worksMin, Math.round((worksPerSecondMin * (nowMs() - this.startedMs)) / 1000));
    await this.untilNoneOf(() => [
      ...idleUsages(this.applications.reports, 0),
      ...attemptFaults.filter((name) => !recorder.notes.has(name)),
      ...(this.workCount < works ? [`${works} pieces of work`] : []),
      ...(this.jobs.started < 2 ? ['a second raftctl job'] : []),
    ]);
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await interruptibleSleep(timeoutMs, this.stopping.signal);
    this.proxies.isFaulty = false;
    const [sinceMs, jobsBefore] = [nowMs(), this.jobs.started];
    await cluster.heal();
    await this.untilNoneOf(() => [
      ...idleUsages(this.applications.reports, sinceMs),
      ...(this.jobs.started === jobsBefore ? ['raftctl lock'] : []),
    ]);
    this.stopping.abort();
    this.applications.finish();
    this.jobs.signal('SIGTERM');
    await cluster.until(() => Promise.resolve(!this.applications.isRunning), 'an application has not exited');
    await cluster.until(() => Promise.resolve(!this.jobs.isRunning), 'a raftctl has not exited');
    await this.stop();
    await cluster.clearKeys(holdersPrefix);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.jobs.signal('SIGKILL');
    await Promise.all([this.applications.kill(), ...this.running]);
    this.proxies.close();
  }

  close(): void {
    this.writer.close();
  }

  judge(): readonly Finding[] {
    const { reports } = this.applications;
    const { recorder } = this.parts;
    recorder.measure('raftctl jobs', this.jobs.started);
    for (const report of reports) {
      if (report.kind === 'note') {
        recorder.note(report.name);
      } else if (report.kind === 'work') {
        recorder.note(report.wasTold ? 'work told to stop' : `work completed under ${report.usage}`);
      }
    }
    return [
      ...checkOverlaps(reports),
      ...checkJobs(this.jobs.journal),
      ...checkCandidates(reports),
      ...checkPeriods(reports),
    ];
  }

  private get workCount(): number {
    return this.applications.reports.filter(({ kind }) => kind === 'work').length;
  }

  /** The fault schedule learns from these writes that the store has recovered. */
  private async write(): Promise<void> {
    for (let number = 0; !this.stopping.signal.aborted; number += 1) {
      await putKey(this.writer, { key: `w/${number}`, condition: {} }, { isRepeatable: false, paddingBytes: 0 });
      await this.writer.think(writePauseMs);
    }
  }

  private async cutOffInTurns(names: readonly string[]): Promise<void> {
    const random = this.parts.random.fork();
    while (this.proxies.isFaulty && !this.stopping.signal.aborted) {
      await this.cutOff(pick(random, names));
      await interruptibleSleep(exponential(random, cutPauseMs), this.stopping.signal);
    }
  }

  private async cutOff(name: string): Promise<void> {
    const { nodes, plan } = this.parts.cluster;
    const ids = nodes.map(({ id }) => id);
    const links = bothWays(between([name], ids));
    this.parts.recorder.note('clients cut off');
    plan.network.set(links, { kind: 'hold' });
    await interruptibleSleep(outageMs, this.stopping.signal);
    plan.network.set(links, passing);
  }

  /** Floors are waited for, not counted at a fixed time, so a slow machine only takes longer. */
  private async untilNoneOf(missing: () => readonly string[]): Promise<void> {
    try {
      await this.parts.cluster.until(() => Promise.resolve(missing().length === 0), 'the workload is idle');
    } catch (cause) {
      throw new Error(`the workload is idle; it has waited in vain for ${missing().join(', ')}`, { cause });
    }
  }
}
