/** Tracks promises until they settle. */
export class PendingTasks {
  private readonly works = new Set<Promise<unknown>>();

  get isIdle(): boolean {
    return this.works.size === 0;
  }

  /** Tracks `work` until it settles, and passes on its result or error. */
  async add<Result>(work: Promise<Result>): Promise<Result> {
    this.works.add(work);
    try {
      return await work;
    } finally {
      this.works.delete(work);
    }
  }

  /** Resolves when all tasks that are pending at the time of the call have settled. Never rejects. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.works);
  }
}
