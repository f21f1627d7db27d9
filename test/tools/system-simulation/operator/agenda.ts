import type { World } from '../world.js';

/** Runs actions one at a time. */
export class Agenda {
  /** The names of those that have not finished. */
  readonly open: string[] = [];
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly world: World) {}

  add(name: string, action: () => Promise<unknown>): Promise<void> {
    const done = this.last.then(() => {
      this.world.report.headline(`operator: ${name}`);
      return action();
    });
    this.last = done;
    return this.track(name, done);
  }

  /** Adds `undo` when `ms` have passed after `action`. Other actions run meanwhile. */
  addTemporary(name: string, ms: number, action: () => Promise<unknown>, undo: () => Promise<unknown>): void {
    const undone = this.add(name, action)
      .then(() => this.world.clock.sleep(ms))
      .then(() => this.add(`end of ${name}`, undo));
    void this.track(name, undone);
  }

  private async track(name: string, done: Promise<unknown>): Promise<void> {
    this.open.push(name);
    await done;
    this.open.splice(this.open.indexOf(name), 1);
  }
}
