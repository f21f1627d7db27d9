import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { limitsMax } from './limits.js';
import type { LimitCommand, PrefixLimit } from './limits.js';
import { readPrefix } from './value-codec.js';

/*
 *   limit     prefix text, maxBytes u53 or 0, maxKeys u53 or 0, managed u8
 *   limits    count u32, then each limit
 *   command   step u8, then a limit or a prefix text
 *
 * Every reader throws MalformedBytesError.
 */

const stepBytes = { set: 1, remove: 2 } as const;

export function writeLimitCommand(writer: ByteWriter, command: LimitCommand): void {
  writer.u8(stepBytes[command.step]);
  if (command.step === 'set') {
    writeLimit(writer, command.limit);
  } else {
    writer.text(command.prefix);
  }
}

export function readLimitCommand(reader: ByteReader): LimitCommand {
  const step = reader.u8();
  switch (step) {
    case stepBytes.set:
      return { kind: 'limit', step: 'set', limit: readLimit(reader) };
    case stepBytes.remove:
      return { kind: 'limit', step: 'remove', prefix: readPrefix(reader) };
    default:
      throw new NewerFormatError(`a limit command has no step ${step}`);
  }
}

export function writeLimits(writer: ByteWriter, limits: readonly PrefixLimit[]): void {
  writer.u32(limits.length);
  for (const limit of limits) {
    writeLimit(writer, limit);
  }
}

export function readLimits(reader: ByteReader): PrefixLimit[] {
  const count = reader.u32();
  if (count > limitsMax) {
    throw new MalformedBytesError(`there are ${count} limits of prefixes`);
  }
  return Array.from({ length: count }, () => readLimit(reader));
}

function writeLimit(writer: ByteWriter, { prefix, maxBytes, maxKeys, managed }: PrefixLimit): void {
  writer.text(prefix);
  writer.u53(maxBytes ?? 0).u53(maxKeys ?? 0);
  writer.u8(Number(managed));
}

function readLimit(reader: ByteReader): PrefixLimit {
  return {
    prefix: readPrefix(reader),
    maxBytes: reader.u53() || null,
    maxKeys: reader.u53() || null,
    managed: reader.flag(),
  };
}
