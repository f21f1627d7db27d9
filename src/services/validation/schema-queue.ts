import type { Deferred } from '../../shared/lib/deferred.js';
import { tooCostly } from './engine.js';
import type { Candidate, Compilation, Engine, Verdict } from './engine.js';

/** One call of the engine takes no further candidate beyond these sizes. */
export const groupLimits = { count: 1024, bytes: 256 * 1024 } as const;

/** Other schemas wait meanwhile. One that was accepted must also compile on a slower or busier node. */
const compileMsMax = { new: 2500, attached: 10_000 } as const;

/** What one caller waits for. Without candidates, that is the compilation. */
export interface Task {
  readonly candidates: readonly Candidate[];
  /** Of the first candidates. */
  readonly verdicts: Verdict[];
  readonly done: Deferred<Compilation | null>;
}

/** The tasks for one schema, oldest first. Concurrent ones share calls of the engine. */
export class SchemaQueue {
  readonly tasks = new Set<Task>();
  /** The candidates of calls that have exceeded a limit. Each is tried alone before it is blamed. */
  private readonly suspects = new WeakSet<Candidate>();

  /** @param usedMs - Orders the queues, and grows by the time that the engine spends on this one. */
  constructor(
    readonly schema: string,
    public usedMs: number,
  ) {}

  /** Advances the oldest tasks, and removes those that are finished. */
  async step(engine: Engine): Promise<void> {
    const group = this.nextGroup();
    const candidates = group.map(([, candidate]) => candidate);
    let verdicts = group.length === 0 ? [] : await engine.check(this.schema, candidates);
    if (verdicts?.length === 0) {
      verdicts = await this.compile(engine, candidates);
    }
    if (verdicts === null) {
      verdicts = candidates.filter((candidate) => this.suspects.has(candidate)).map(() => tooCostly);
      candidates.forEach((candidate) => this.suspects.add(candidate));
    }
    for (const [index, verdict] of verdicts.entries()) {
      const [task] = group[index] ?? [];
      if (task !== undefined && task.verdicts.push(verdict) === task.candidates.length) {
        this.finish(task, null);
      }
    }
  }

  fail(error: Error): void {
    for (const { done } of this.tasks) {
      done.reject(error);
    }
    this.tasks.clear();
  }

  /** Empty if the oldest task asks for the compilation. */
  private nextGroup(): (readonly [Task, Candidate])[] {
    const group: (readonly [Task, Candidate])[] = [];
    let bytes = 0;
    for (const task of this.tasks) {
      if (task.candidates.length === 0) {
        return group;
      }
      for (const candidate of task.candidates.slice(task.verdicts.length)) {
        if (this.suspects.has(candidate)) {
          return group.length === 0 ? [[task, candidate]] : group;
        }
        bytes += candidate.json?.length ?? 0;
        if (group.push([task, candidate]) >= groupLimits.count || bytes >= groupLimits.bytes) {
          return group;
        }
      }
    }
    return group;
  }

  /** Checks the candidates in the same step, since another schema could take the place of this one in the engine. */
  private async compile(engine: Engine, candidates: readonly Candidate[]): Promise<readonly Verdict[] | null> {
    const limitMs = candidates.length === 0 ? compileMsMax.new : compileMsMax.attached;
    const compilation = (await engine.compile(this.schema, limitMs)) ?? {
      error: 'it takes too much time or memory to compile; split it by prefix',
    };
    for (const task of this.tasks) {
      if (task.candidates.length === 0) {
        this.finish(task, compilation);
      }
    }
    if ('error' in compilation) {
      return candidates.map(() => ({
        path: '',
        rule: 'limit',
        message: `has an unusable schema: ${compilation.error}`,
      }));
    }
    return candidates.length === 0 ? [] : engine.check(this.schema, candidates);
  }

  private finish(task: Task, compilation: Compilation | null): void {
    this.tasks.delete(task);
    task.done.resolve(compilation);
  }
}
