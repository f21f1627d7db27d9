/** Tracks promises until they settle. */
export class PendingTasks {
  private readonly tasks = new Set<Promise<unknown>>();

  get isIdle(): boolean {
    return this.tasks.size === 0;
  }

  /** Tracks `work` until it settles, and passes on its result or error. */
  async add<Result>(work: Promise<Result>): Promise<Result> {
    this.tasks.add(work);
    try {
      return await work;
    } finally {
      this.tasks.delete(work);
    }
  }

  /** Resolves when all tasks that are pending at the time of the call have settled. Never rejects. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.tasks);
  }
}
