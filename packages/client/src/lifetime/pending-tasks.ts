/** Work that is under way. */
export class PendingTasks {
  private readonly works = new Set<Promise<unknown>>();

  get isIdle(): boolean {
    return this.works.size === 0;
  }

  /** @returns The work, which counts until it has ended. */
  async add<Result>(work: Promise<Result>): Promise<Result> {
    this.works.add(work);
    try {
      return await work;
    } finally {
      this.works.delete(work);
    }
  }

  /** Resolves when all has ended that is under way now, also by errors. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.works);
  }
}
