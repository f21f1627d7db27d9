import { execFile } from 'node:child_process';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { assert } from '../../../src/shared/lib/assert.js';
import { eventually, patienceMs } from '../eventually.js';
import { mainFile } from './build.js';
import { environmentWithoutSettings, LaunchedNode } from './launched-node.js';
import type { LaunchOptions } from './launched-node.js';
import { shippedNode } from './shipped-node.js';

export interface NodeAddresses {
  readonly id: string;
  /** `host:port` of HTTP. */
  readonly http: string;
  /** `host:port` of the peer port. */
  readonly raft: string;
  /** Parent folder of its data and its log file. */
  readonly folder: string;
}

/** A node under test, over all its starts: built from src/, with real ports, real files and real signals. */
export class NodeProcess {
  /** Whether its next start prints into pipes, which {@link stopReading} and {@link setReading} need. */
  isPiped = false;
  private latest: LaunchedNode | null = null;
  private isStopped = false;

  /**
   * @param extraArgs - Flags beside the addresses.
   * @param launcher - Words before the program that runs the node; empty: it is started as such.
   * @param env - Variables beside those of whoever runs the tests.
   */
  constructor(
    readonly addresses: NodeAddresses,
    private readonly extraArgs: readonly string[] = [],
    private readonly launcher: readonly string[] = [],
    private readonly env: Readonly<Record<string, string>> = {},
  ) {}

  get id(): string {
    return this.addresses.id;
  }

  get url(): string {
    return `http://${this.addresses.http}`;
  }

  get dataDir(): string {
    return join(this.addresses.folder, this.id);
  }

  get logFile(): string {
    return join(this.addresses.folder, `${this.id}.log`);
  }

  get pid(): number | null {
    return this.latest?.isRunning === true ? (this.latest.pid ?? null) : null;
  }

  /** What it has printed since its last start. */
  get output(): string {
    return this.latest?.output ?? '';
  }

  start(...args: readonly string[]): void {
    this.launch(args);
  }

  /** Starts it with these words behind the name of the program alone; they must say the same addresses. */
  startAs(args: readonly string[]): void {
    this.launch([], { args });
  }

  /** Closes the pipes that the process prints into, as a log collector does that ends. */
  stopReading(): void {
    this.pipe('stdout').destroy();
    this.pipe('stderr').destroy();
  }

  /** Stops or resumes reading its standard output, as a log collector does that stalls. */
  setReading(isReading: boolean): void {
    this.pipe('stdout')[isReading ? 'resume' : 'pause']();
  }

  /** Sends a signal, and does not wait. */
  signal(signal: NodeJS.Signals): void {
    this.latest?.child.kill(signal);
  }

  /** Sends a signal and waits for the end. @returns Exit code; null if the signal ended it, or if it was stopped before. */
  async stop(signal: NodeJS.Signals): Promise<number | null> {
    const { isStopped } = this;
    this.isStopped = true;
    this.signal(signal);
    const code = await this.exited();
    return isStopped ? null : code;
  }

  /** Waits until the process has ended. */
  async exited(): Promise<number | null> {
    const { latest } = this;
    await latest?.ended;
    return latest?.child.exitCode ?? null;
  }

  /** Waits until the node says it is ready. @throws when it does not in time, or ended. */
  async ready(): Promise<void> {
    let latest: unknown = 'no response';
    const isReady = async (): Promise<boolean> => {
      const { status, body } = await this.json('/readyz');
      latest = body;
      return status === 200;
    };
    // Frequent polls would take processor time from the nodes that are starting.
    await this.until(isReady, 'ready', 50).catch((cause: unknown) => {
      throw new Error(`${this.id} is not ready: ${JSON.stringify(latest)}`, { cause });
    });
  }

  /** Waits until the process has printed `text` since its last start; what an earlier one printed does not count. */
  async says(text: string): Promise<void> {
    await this.until(() => Promise.resolve(this.output.includes(text)), `saying "${text}"`);
  }

  /** Asks again every few milliseconds until `condition` holds; a refused connection counts as not yet. */
  async until(condition: () => Promise<boolean>, what: string, intervalMs = 20): Promise<void> {
    const failure = (): string => `${this.id} is not ${what}; its log ends with:\n${this.output.slice(-4000)}`;
    const read = async (): Promise<boolean> => {
      const wasRunning = this.pid !== null;
      const holds = await condition().catch(() => false);
      if (!holds && !wasRunning) {
        throw new Error(failure());
      }
      return holds;
    };
    await eventually(read, { failure, intervalMs });
  }

  /** One request. @throws when there is no answer within a generous time: a node always answers. */
  async json(path: string, init?: RequestInit): Promise<{ status: number; body: unknown; headers: Headers }> {
    const response = await fetch(`${this.url}${path}`, { signal: AbortSignal.timeout(patienceMs), ...init });
    const text = await response.text();
    return { status: response.status, body: text === '' ? null : JSON.parse(text), headers: response.headers };
  }

  private launch(flags: readonly string[], options: LaunchOptions = {}): void {
    const { id, http: httpAddr, raft: raftAddr } = this.addresses;
    const { dataDir, logFile, env, isPiped } = this;
    const launcher = [...this.launcher, shippedNode];
    this.isStopped = false;
    this.latest = new LaunchedNode(
      { id, httpAddr, raftAddr, joinAddr: null, dataDir, logFile, env, launcher, flags: [...this.extraArgs, ...flags] },
      { ...options, isUnderTest: true, isPiped },
    );
  }

  private pipe(name: 'stdout' | 'stderr'): Readable {
    const pipe = this.latest?.child[name] ?? null;
    assert(pipe !== null, `${this.id} was started with isPiped`);
    return pipe;
  }
}

/** Runs the program to its end. @returns Its exit code and what it printed. */
export function raftd(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<{ readonly code: number; readonly output: string }> {
  return new Promise((resolve) => {
    const options = { env: { ...environmentWithoutSettings(), ...env } };
    execFile(shippedNode, [mainFile, ...args], options, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code ?? NaN), output: stdout + stderr });
    });
  });
}
