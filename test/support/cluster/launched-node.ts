import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, existsSync, fstatSync, openSync, readSync, statSync, writeSync } from 'node:fs';
import { settingTable } from '../../../src/platform/config/table/settings.js';
import { mainFile } from './build.js';
import { nodeOptionsOf } from './node-options.js';
import { shippedNode } from './shipped-node.js';

/** Bytes of a log that are read to show its last lines. */
const TAIL_BYTES_MAX = 65_536;

const agedClock = new URL('../aged-clock.mjs', import.meta.url);

/** How one node is started. */
export interface NodePlan {
  readonly id: string;
  /** `host:port` of HTTP and of the peer port. */
  readonly httpAddr: string;
  readonly raftAddr: string;
  /** HTTP address of a member to join through, null for the node that founds the cluster. */
  readonly joinAddr: string | null;
  readonly dataDir: string;
  /** What the process writes is added to this file. */
  readonly logFile: string;
  /** Further flags. */
  readonly flags: readonly string[];
  /** The authority of the node's certificate; missing if it has none. */
  readonly caFile?: string;
  /** The program of another build; that of this checkout where none is named. */
  readonly program?: string;
  /** The command that runs Node.js, with its first arguments. Default: {@link shippedNode}. */
  readonly launcher?: readonly string[];
  /** Variables of its own. */
  readonly env?: Readonly<Record<string, string>>;
}

/** How a process ended, in words: `exit code 1`, `signal SIGKILL`. */
export type NodeEnd = string;

export interface LaunchOptions {
  /** Replaces the arguments that follow from the plan. */
  readonly args?: readonly string[];
  /** A node of a test inherits no settings, has an aged clock, and ends with the test runner on Ctrl-C. */
  readonly isUnderTest?: boolean;
  /** Whether the output reaches the log file through pipes, as it reaches a log collector. It then arrives with a delay. */
  readonly isPiped?: boolean;
}

/** One process of a node, with the Node.js options of production. Tests, chaos runs, benchmarks and `npm run cluster` all use it. */
export class LaunchedNode {
  /** Resolves when the process has ended, for whatever reason. */
  readonly ended: Promise<NodeEnd>;
  readonly child: ChildProcess;
  private readonly logStart: number;
  private hasEnded = false;

  /** Starts the process; whether it comes up is for {@link ended} and /readyz to say. */
  constructor(
    readonly plan: NodePlan,
    options: LaunchOptions = {},
  ) {
    this.logStart = existsSync(plan.logFile) ? statSync(plan.logFile).size : 0;
    this.child = spawnNode(plan, options);
    // Whatever ends this program, no node outlives it.
    const killWithParent = (): void => {
      this.kill();
    };
    process.once('exit', killWithParent);
    this.ended = new Promise((resolve) => {
      const settle = (end: NodeEnd): void => {
        this.hasEnded = true;
        process.removeListener('exit', killWithParent);
        resolve(end);
      };
      this.child.once('error', (error) => {
        settle(error.message);
      });
      this.child.once('exit', (code, signal) => {
        settle(signal === null ? `exit code ${String(code)}` : `signal ${signal}`);
      });
    });
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  get isRunning(): boolean {
    return !this.hasEnded;
  }

  /** Asks the process to end, makes it end after `graceMs`, and resolves when it has ended. */
  async stop(graceMs: number): Promise<NodeEnd> {
    if (this.isRunning) {
      this.child.kill('SIGTERM');
    }
    const timer = setTimeout(() => this.child.kill('SIGKILL'), graceMs);
    try {
      return await this.ended;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Ends the process at once, as a loss of power would. */
  kill(): void {
    this.child.kill('SIGKILL');
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  /** Everything that this process wrote. */
  get output(): string {
    return tailOf(this.plan.logFile, this.logStart, Infinity);
  }

  /** The last lines that this process wrote. */
  lastLogLines(count: number): string[] {
    const text = tailOf(this.plan.logFile, this.logStart, TAIL_BYTES_MAX).trimEnd();
    return text === '' ? [] : text.split('\n').slice(-count);
  }

  /** What to type to start the node by hand. */
  get commandLine(): string {
    return ['node', ...nodeOptionsOf(), 'dist/main.js', ...argumentsOf(this.plan)]
      .map((word) => (/^[\w./:@=,-]+$/.test(word) ? word : JSON.stringify(word)))
      .join(' ');
  }
}

/** Settings of whoever runs the tests must not reach the nodes. */
export function environmentWithoutSettings(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(RAFTDB|OTEL)_/.test(name)));
}

function spawnNode(plan: NodePlan, options: LaunchOptions): ChildProcess {
  const { args = argumentsOf(plan), isUnderTest = false, isPiped = false } = options;
  const [command = shippedNode, ...first] = plan.launcher ?? [];
  const { program = mainFile } = plan;
  const log = openSync(plan.logFile, 'a');
  const output = isPiped ? 'pipe' : log;
  const child = spawn(command, [...first, ...nodeOptionsOf(program), program, ...args], {
    stdio: ['ignore', output, output],
    env: isUnderTest
      ? withAgedClock({ ...environmentWithoutSettings(), ...plan.env })
      : { ...environment(), ...plan.env },
    // In a group of its own a node does not get the terminal's Ctrl-C: its end is ordered by stop(). Windows would
    // open a window for it.
    detached: !isUnderTest && process.platform !== 'win32',
  });
  [child.stdout, child.stderr].forEach((pipe) => pipe?.on('data', (chunk: Buffer) => writeSync(log, chunk)));
  return child.once('close', () => {
    closeSync(log);
  });
}

/** By a variable, so that the flags remain those of production. */
function withAgedClock(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return { ...env, NODE_OPTIONS: `${env.NODE_OPTIONS ?? ''} --import ${agedClock.href}`.trim() };
}

/** The end of a file from byte `start` on, at most `bytesMax` of it. */
function tailOf(file: string, start: number, bytesMax: number): string {
  const descriptor = openSync(file, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const from = Math.max(start, size - bytesMax);
    const tail = Buffer.alloc(Math.max(0, size - from));
    const length = readSync(descriptor, tail, 0, tail.length, from);
    return tail.toString('utf8', 0, length);
  } finally {
    closeSync(descriptor);
  }
}

function argumentsOf(plan: NodePlan): string[] {
  const join = plan.joinAddr === null ? [] : ['-join', plan.joinAddr];
  return ['-id', plan.id, '-haddr', plan.httpAddr, '-raddr', plan.raftAddr, ...join, ...plan.flags, plan.dataDir];
}

/** The environment without what is different for each node; limits and timeouts may come from it. No colours in logs. */
function environment(): NodeJS.ProcessEnv {
  const own = new Set(
    settingTable.filter((setting) => setting.group === 'Node and addresses').map((setting) => setting.env),
  );
  return { ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !own.has(name))), NO_COLOR: '1' };
}
