import { MalformedBytesError } from '../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { readOptionalLifetime, writeOptionalLifetime } from './lease-codec.js';
import { isKept } from './lifetimes.js';
import type { Increment } from './transactions.js';
import { readKey } from './value-codec.js';

/** Key text, `by`, `min` and `max` as i53, then u8 0, or 1 and a lifetime. */
export function writeIncrement(writer: ByteWriter, { key, by, min, max, lifetime }: Increment): void {
  writeOptionalLifetime(writer.text(key).i53(by).i53(min).i53(max), lifetime);
}

/** @throws MalformedBytesError. */
export function readIncrement(reader: ByteReader): Increment {
  const increment = { key: readKey(reader), by: reader.i53(), min: reader.i53(), max: reader.i53() };
  const lifetime = readOptionalLifetime(reader);
  if (isKept(lifetime)) {
    throw new MalformedBytesError('an increment has a lifetime that only a put can have');
  }
  return lifetime === undefined ? increment : { ...increment, lifetime };
}
