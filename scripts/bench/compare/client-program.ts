import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { latenciesOf } from '../figures.js';
import type { Block } from '../load/block.js';
import { keyOf, KEYS } from '../load/workloads.js';
import { cpuTimeUs } from '../processes.js';
import type { System } from '../systems/system.js';
import type { ComparedWorkload } from './compared-workloads.js';

interface Counted {
  readonly count: number;
  readonly seconds: number;
  readonly latenciesMs: readonly number[];
}

/** Calls that are made in steps, one step after another. */
export interface Series {
  readonly group: 'put' | 'get' | 'lock' | 'watch';
  readonly calls: number;
  /** The concurrent calls of a step. Default: 1. */
  readonly width?: number;
  /** Default: 100. */
  readonly keyCount?: number;
  /** Before each step. */
  readonly pauseMs?: number;
}

const keys = Array.from({ length: KEYS }, (_, index) => keyOf(index));

/** One process that uses a client package, as an application does. It lasts for all blocks, so that its code stays compiled. */
export class ClientProgram {
  private readonly child: ChildProcess;
  private readonly ended: Promise<never>;
  private readonly ready: Promise<unknown>;

  /** @param module - What the process imports. @param node - The Node.js that runs it. */
  constructor(module: string, node: string, env: NodeJS.ProcessEnv = {}) {
    this.child = fork(new URL('client-process.mjs', import.meta.url), [module], {
      execPath: node,
      execArgv: [],
      env: { ...process.env, ...env },
    });
    this.ready = once(this.child, 'message');
    this.ended = once(this.child, 'exit').then(() => Promise.reject(new Error(`the process with ${module} has ended`)));
    this.ended.catch(() => undefined);
  }

  /** @returns Its process id, once it has loaded the package. */
  async started(): Promise<number> {
    await Promise.race([this.ready, this.ended]);
    return this.child.pid ?? NaN;
  }

  /** Calls the leader for some seconds. @throws Error if a call fails. */
  async run(system: System, { group, clients, isApart }: ComparedWorkload, seconds: number): Promise<Block> {
    await this.started();
    const [url] = await system.urls();
    const cpuBefore = cpuTimeUs(system.pids);
    const counted = await this.ask<Counted>({ url, group, clients, isApart, seconds, keys });
    const { p50Ms, p99Ms } = latenciesOf(counted.latenciesMs);
    return {
      perSecond: counted.count / counted.seconds,
      p50Ms,
      p99Ms,
      cpuUs: (cpuTimeUs(system.pids) - cpuBefore) / counted.count,
    };
  }

  /** @returns The latency of each step, in milliseconds. @throws Error if a call fails. */
  async runSeries(url: string, series: Series): Promise<number[]> {
    await this.started();
    return this.ask({ url, ...series });
  }

  stop(): void {
    this.child.kill();
  }

  private async ask<Result>(block: object): Promise<Result> {
    this.child.send(block);
    const [result] = (await Promise.race([once(this.child, 'message'), this.ended])) as [Result];
    return result;
  }
}
