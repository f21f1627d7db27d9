import type { Random } from '../../../src/shared/lib/random.js';
import { pick, spread } from '../../support/draw.js';

/** What has a meaning in JSON, in UTF-8, or as a length, flag or number of the binary formats. */
const fragments: readonly Buffer[] = [
  ...['"', '\\', '\\ud800', '[', ']', '{', '}', ',', ':', '-', 'e', '€', '😀', '{"then":['].map((text) =>
    Buffer.from(text),
  ),
  ...['00', '01', '10', '40', '80', 'ff', 'eda080', '00000000', 'ffffffff', '001fffffffffffff'].map((hex) =>
    Buffer.from(hex, 'hex'),
  ),
];

/** A copy with one part overwritten, inserted, repeated, removed or cut off. */
export function mutate(random: Random, bytes: Uint8Array): Buffer {
  // Formats keep their flags and counts at the start.
  const offset = random.chance(0.3)
    ? spread(random, { from: 1, to: bytes.length + 1 }) - 1
    : random.between({ from: 0, until: bytes.length });
  const replace = (count: number, part: Uint8Array = Uint8Array.of()): Buffer =>
    Buffer.concat([bytes.subarray(0, offset), part, bytes.subarray(offset + count)]);
  const fragment = pick(random, fragments);
  const length = spread(random, { from: 1, to: 64 });
  return pick(random, [
    () => replace(1, Uint8Array.of((bytes[offset] ?? 0) ^ (1 << random.between({ from: 0, until: 8 })))),
    () => replace(fragment.length, fragment),
    () => replace(0, fragment),
    () => replace(0, Buffer.alloc(fragment.length * spread(random, { from: 1, to: 20_000 }), fragment)),
    () => replace(0, bytes.subarray(offset, offset + length)),
    () => replace(length),
    () => replace(bytes.length),
  ])();
}

/** The bytes in pieces of random lengths. */
export function* split(random: Random, bytes: Uint8Array): Generator<Uint8Array, void> {
  for (let from = 0; from < bytes.length;) {
    const until = from + spread(random, { from: 1, to: 256 * 1024 });
    yield bytes.subarray(from, until);
    from = until;
  }
}
