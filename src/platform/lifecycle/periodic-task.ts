import { Reflector } from '@nestjs/core';
import type { Type } from '@nestjs/common';

/** Work that repeats while a node is active. Mark the class with {@link Periodic}, and list it among the providers of its module. */
export interface PeriodicTask {
  /** The time from one run to the next, read again before each. Null turns the task off for good. */
  readonly intervalMs: number | null;

  /**
   * A run is skipped while the previous one is in progress. An error fails the node, so catch those that the next run can overcome.
   *
   * @param signal - Aborts when the node stops or fails. The shutdown does not wait for the run.
   */
  run(signal: AbortSignal): Promise<void> | void;
}

/**
 * - `listening`: the ports are open, and the data are not loaded yet.
 * - `member`: the node has resumed, bootstrapped or joined a cluster. It may still lack a leader, and can lose its storage or be removed.
 */
export type StartupStage = 'listening' | 'member';

export interface TaskOptions {
  /** When the task starts. */
  readonly stage: StartupStage;
  /** Both run at once, but only `awaited` holds up the startup. Default: the first run follows after one interval. */
  readonly firstRun?: 'immediate' | 'awaited';
  /** The tasks of a stage start in ascending order. Default: 0. */
  readonly order?: number;
}

export const TaskMetadata = Reflector.createDecorator<TaskOptions>();

/** Marks a provider for the `TaskRunner`. It compiles only on a {@link PeriodicTask}. */
export const Periodic: (options: TaskOptions) => (task: Type<PeriodicTask>) => void = TaskMetadata;
