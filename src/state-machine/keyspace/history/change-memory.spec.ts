import { expect, test } from '@jest/globals';
import { writeU53 } from '../../../shared/lib/bytes.js';
import { revisionAt } from './change-format.js';
import { ChangeMemory } from './change-memory.js';

const KEPT_COUNT = 64;

/** Keeps about four slabs of changes. */
class Ring {
  readonly memory = new ChangeMemory();
  private revision = 0;

  /** Replaces all changes. @returns The buffers that it wrote to. */
  turn(): Set<unknown> {
    const buffers = new Set<unknown>();
    for (let count = 0; count < KEPT_COUNT; count += 1) {
      const { view, offset } = this.memory.append(60_000, { previous: 0, milestone: 0, count: 0 }, { high: 0, low: 0 });
      writeU53(view, offset, (this.revision += 1));
      buffers.add(view.buffer);
      if (this.memory.count > KEPT_COUNT) {
        this.memory.dropOldestRevision();
      }
    }
    return buffers;
  }
}

test('frozen changes stay until their last reader has released them', () => {
  const ring = new Ring();
  ring.turn();
  const [first, second] = [ring.memory.freeze(), ring.memory.freeze()];
  first.release();
  first.release();
  ring.turn();
  ring.turn();
  expect([...second].map(({ view, offset }) => revisionAt(view, offset))).toEqual(
    Array.from({ length: KEPT_COUNT }, (_, place) => place + 1),
  );
});

test('released slabs are used again', () => {
  const ring = new Ring();
  const known = new Set([...ring.turn(), ...ring.turn()]);
  ring.memory.freeze().release();
  expect([...ring.turn(), ...ring.turn()].filter((buffer) => !known.has(buffer)).length).toBe(0);
});

test.each([
  ['all that fit the history', { limitMib: 16, longCount: 0 }, 10],
  ['four for a small history', { limitMib: 0, longCount: 0 }, 4],
  ['fewer after changes with slabs of their own', { limitMib: 16, longCount: 3 }, 4],
])('of the slabs of a dropped revision, it reuses %s', (_name, { limitMib, longCount }, reusedCount) => {
  const memory = new ChangeMemory();
  const append = (count: number, length: number) =>
    Array.from(
      { length: count },
      () => memory.append(length, { previous: 0, milestone: 0, count: 0 }, { high: 0, low: 0 }).view,
    );
  const dropped = append(10, 2 ** 20 - 32);
  memory.dropOldestRevision();
  memory.limitSpareSlabs(limitMib * 2 ** 20);
  append(longCount, 2 ** 20);
  expect(append(10, 2 ** 20 - 32).filter((view) => dropped.includes(view))).toHaveLength(reusedCount);
});
