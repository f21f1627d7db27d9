import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import type { LockCommand, QueueEntryId } from './commands.js';
import { checkedTtl, readLeaseId } from './lease-codec.js';
import { validateLockName } from '../../shared/rules/keys.js';
import { readValue, requireValid } from './value-codec.js';

export const lockStepBytes = { acquire: 1, renew: 2, leave: 3, release: 4, lastAcquire: 5 } as const;

/**
 * Encodes its step u8, then
 *
 * - acquire: name text, lease u53, ttlMs u53, value text, waits u8, asker u53;
 * - lastAcquire, an acquire with `isLast`: the same;
 * - renew: a count u32, and for each place name text and lease u53;
 * - leave: name text, lease u53, asker u53;
 * - release: name text, fence u53.
 */
export function writeLockCommand(writer: ByteWriter, command: LockCommand): void {
  writer.u8(lockStepBytes[command.step === 'acquire' && command.isLast ? 'lastAcquire' : command.step]);
  switch (command.step) {
    case 'acquire':
      writer
        .text(command.name)
        .u53(command.lease)
        .u53(command.ttlMs)
        .block(command.value)
        .u8(command.waits ? 1 : 0)
        .u53(command.asker);
      return;
    case 'renew':
      writer.u32(command.places.length);
      command.places.forEach(({ name, lease }) => writer.text(name).u53(lease));
      return;
    case 'leave':
      writer.text(command.name).u53(command.lease).u53(command.asker);
      return;
    case 'release':
      writer.text(command.name).u53(command.fence);
  }
}

/** @throws MalformedBytesError, NewerFormatError. */
export function readLockCommand(reader: ByteReader): LockCommand {
  const step = reader.u8();
  switch (step) {
    case lockStepBytes.acquire:
    case lockStepBytes.lastAcquire: {
      const queueEntry = readQueueEntryId(reader);
      const ttlMs = readTtlOrNone(reader);
      const [value, waits, asker] = [readValue(reader), reader.flag(), reader.u53()];
      const command = { kind: 'lock', step: 'acquire', ...queueEntry, ttlMs, value, waits, asker } as const;
      return step === lockStepBytes.acquire ? command : { ...command, isLast: true };
    }
    case lockStepBytes.renew: {
      const count = reader.u32();
      if (count > reader.remaining) {
        throw new MalformedBytesError('a command has more places than bytes');
      }
      return { kind: 'lock', step: 'renew', places: Array.from({ length: count }, () => readQueueEntryId(reader)) };
    }
    case lockStepBytes.leave:
      return { kind: 'lock', step: 'leave', ...readQueueEntryId(reader), asker: reader.u53() };
    case lockStepBytes.release:
      return { kind: 'lock', step: 'release', name: readLockName(reader), fence: reader.u53() };
    default:
      throw new NewerFormatError(`a step at a lock has an unknown type: ${step}`);
  }
}

/** @throws MalformedBytesError if no holder could have a key with this name. */
export function readLockName(reader: ByteReader): string {
  return requireValid(reader.text(), validateLockName);
}

function readQueueEntryId(reader: ByteReader): QueueEntryId {
  return { name: readLockName(reader), lease: readLeaseId(reader) };
}

/** 0: the lease exists already. */
function readTtlOrNone(reader: ByteReader): number {
  const ttlMs = reader.u53();
  return ttlMs === 0 ? 0 : checkedTtl(ttlMs);
}
