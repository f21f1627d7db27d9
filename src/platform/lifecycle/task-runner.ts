import { Injectable, Logger } from '@nestjs/common';
import { DiscoveryService, Reflector } from '@nestjs/core';
import { asError } from '../../shared/lib/as-error.js';
import { NodeLifecycle } from './node-lifecycle.js';
import { TaskMetadata } from './periodic-task.js';
import type { PeriodicTask, StartupStage, TaskOptions } from './periodic-task.js';

interface TaskState {
  readonly signal: AbortSignal;
  timer?: NodeJS.Timeout;
  isRunning: boolean;
}

/** Runs the periodic tasks of all modules until the node stops or fails. Its timers do not keep the process alive. */
@Injectable()
export class TaskRunner {
  private readonly logger = new Logger('Node');
  private readonly started = new Map<PeriodicTask, TaskState>();

  constructor(
    private readonly discovery: DiscoveryService,
    private readonly reflector: Reflector,
    private readonly lifecycle: NodeLifecycle,
  ) {
    lifecycle.createSignal().addEventListener('abort', () => {
      for (const { timer } of this.started.values()) {
        clearInterval(timer);
      }
      this.started.clear();
    });
  }

  /** Starts the tasks of a stage, and resolves after the first runs that they want awaited. */
  async start(stage: StartupStage): Promise<void> {
    for (const [task, { firstRun }] of this.tasksOf(stage)) {
      if (!this.lifecycle.isActive) {
        return;
      }
      const state = { signal: this.lifecycle.createSignal(), isRunning: false };
      this.started.set(task, state);
      this.schedule(task, state);
      if (firstRun === 'awaited') {
        await this.runNow(task);
      } else if (firstRun === 'immediate') {
        void this.runNow(task);
      }
    }
  }

  /** Runs a started task, unless a run is in progress. Never rejects. */
  async runNow(task: PeriodicTask): Promise<void> {
    const state = this.started.get(task);
    if (state === undefined || state.isRunning) {
      return;
    }
    state.isRunning = true;
    try {
      await task.run(state.signal);
    } catch (thrown) {
      if (!state.signal.aborted) {
        const error = asError(thrown);
        // This is a bug, and the stack says where.
        this.logger.error(`the task ${task.constructor.name} failed`, error.stack);
        this.lifecycle.fail(error);
      }
    }
    state.isRunning = false;
  }

  /** A provider with several tokens counts once. */
  private tasksOf(stage: StartupStage): [PeriodicTask, TaskOptions][] {
    const tasks = new Map<PeriodicTask, TaskOptions>();
    for (const { instance } of this.discovery.getProviders()) {
      const task = instance as PeriodicTask | null | undefined;
      const options = task?.constructor && this.reflector.get<TaskOptions | undefined>(TaskMetadata, task.constructor);
      if (task && options?.stage === stage && task.intervalMs !== null) {
        tasks.set(task, options);
      }
    }
    return [...tasks].sort(([, one], [, other]) => (one.order ?? 0) - (other.order ?? 0));
  }

  private schedule(task: PeriodicTask, state: TaskState): void {
    const { intervalMs } = task;
    if (intervalMs !== null) {
      state.timer = setInterval(() => {
        if (task.intervalMs !== intervalMs) {
          clearInterval(state.timer);
          this.schedule(task, state);
        }
        void this.runNow(task);
      }, intervalMs).unref();
    }
  }
}
