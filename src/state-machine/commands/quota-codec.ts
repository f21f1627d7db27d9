import { NewerFormatError } from '../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import type { MemberCapacity, QuotaCommand } from './commands.js';

const stepBytes = { announce: 1, forget: 2, expire: 3 } as const;

/** Encodes the step u8, then a capacity for `announce` and the id text for `forget`. */
export function writeQuotaCommand(writer: ByteWriter, command: QuotaCommand): void {
  writer.u8(stepBytes[command.step]);
  if (command.step === 'announce') {
    writeCapacity(writer, command.capacity);
  } else if (command.step === 'forget') {
    writer.text(command.id);
  }
}

/** @throws MalformedBytesError, NewerFormatError. */
export function readQuotaCommand(reader: ByteReader): QuotaCommand {
  const step = reader.u8();
  switch (step) {
    case stepBytes.announce:
      return { kind: 'quota', step: 'announce', capacity: readCapacity(reader) };
    case stepBytes.forget:
      return { kind: 'quota', step: 'forget', id: reader.text() };
    case stepBytes.expire:
      return { kind: 'quota', step: 'expire' };
    default:
      throw new NewerFormatError(`a quota command has no step ${step}`);
  }
}

/** Snapshots have the same form. */
export function writeCapacity(writer: ByteWriter, capacity: MemberCapacity): void {
  writer.text(capacity.id).u53(capacity.storeBytes).u53(capacity.idempotencyBytes).u53(capacity.historyBytes);
}

export function readCapacity(reader: ByteReader): MemberCapacity {
  return { id: reader.text(), storeBytes: reader.u53(), idempotencyBytes: reader.u53(), historyBytes: reader.u53() };
}
