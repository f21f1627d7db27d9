import assert from 'node:assert/strict';
import type { Report } from './writer/protocol.js';

type Work = () => Promise<unknown>;

/** Runs the steps of a scenario, and judges each by what the writer saw. Each resolves with the number of writes so far. */
export class Steps {
  constructor(
    private readonly writer: { check(): Promise<Report> },
    private readonly pauseMsMax: number,
    private readonly print: (line: string) => void,
  ) {}

  /** No write is lost, fails or waits for long. */
  async planned(name: string, work: Work): Promise<number> {
    const { total, pauseMs, pauseDetail, errors } = await this.measure(`planned   ${name}`, Infinity, work);
    assert.ok(errors.length === 0, `${name}: writes failed: ${errors.join('; ')}`);
    assert.ok(pauseMs <= this.pauseMsMax, `${name}: a write paused for ${Math.round(pauseMs)} ms, ${pauseDetail}`);
    return total;
  }

  /** Writes may pause, but none is lost. */
  async fault(name: string, work: Work): Promise<number> {
    return (await this.measure(`fault     ${name}`, Infinity, work)).total;
  }

  /** The first `keptCount` writes must survive. */
  async disaster(name: string, keptCount: number, work: Work): Promise<number> {
    return (await this.measure(`disaster  ${name}`, keptCount, work)).total;
  }

  private async measure(title: string, keptCount: number, work: Work): Promise<Report> {
    const startMs = performance.now();
    await work();
    const report = await this.writer.check();
    const figure = (value: number): string => String(Math.round(value)).padStart(5);
    this.print(
      `${title.padEnd(58)}${figure((performance.now() - startMs) / 1000)} s ${figure(report.acknowledged)} acknowledged ` +
        `${figure(report.lost.length)} lost, longest pause ${figure(report.pauseMs)} ms`,
    );
    const lost = report.lost.filter((number) => number < keptCount);
    assert.ok(lost.length === 0, `${title}: ${lost.length} acknowledged writes are lost`);
    return report;
  }
}
