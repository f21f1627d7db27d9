/**
 * A place in the history, which means the same after a snapshot was installed: all changes up to `revision` were taken, and
 * the first `skipped` ones after it.
 */
export class Position {
  skipped = 0;
  /** The revision that the skipped changes belong to. */
  private current = 0;

  constructor(public revision: number) {}

  /** The latest revision of which a change was taken. */
  get latest(): number {
    return Math.max(this.revision, this.current);
  }

  /** The next change is of this revision. @returns Whether it is the first one of its revision. */
  reach(revision: number): boolean {
    if (revision === this.current) {
      return false;
    }
    if (this.skipped > 0) {
      this.finish(this.current);
    }
    return true;
  }

  /** Takes the next change. */
  take(revision: number): void {
    this.current = revision;
    this.skipped += 1;
  }

  /** All changes up to `revision` were taken. */
  finish(revision: number): void {
    this.revision = revision;
    this.skipped = 0;
    this.current = 0;
  }

  copy(): Position {
    return Object.assign(new Position(this.revision), this);
  }
}
