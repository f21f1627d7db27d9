import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import { restoreIdLengthMax } from './commands.js';
import type { RestoreCommand } from './commands.js';
import { readLimits, writeLimits } from './limit-codec.js';
import { readSchemas, writeSchemas } from './schema-codec.js';
import { isVisibleAscii } from './visible-ascii.js';

const stepBytes = { begin: 1, chunk: 2, commit: 3, abort: 4, commitWithSchemas: 5, commitWithLimits: 6 } as const;

/**
 * Encodes a step of a restore: step u8, id text, then
 *
 * - begin: backupRevision u53, bump u53;
 * - chunk: number u53, then the records as a block;
 * - commit: chunkCount u53, keyCount u53;
 * - commitWithSchemas: the same, then schemas of schema-codec.ts;
 * - commitWithLimits: the same as with schemas, then limits of limit-codec.ts;
 * - abort: nothing.
 */
export function writeRestoreCommand(writer: ByteWriter, command: RestoreCommand): void {
  const { schemas, limits } = command.step === 'commit' ? command : {};
  const step = schemas === undefined ? command.step : limits === undefined ? 'commitWithSchemas' : 'commitWithLimits';
  writer.u8(stepBytes[step]).text(command.id);
  switch (command.step) {
    case 'begin':
      writer.u53(command.backupRevision).u53(command.bump);
      break;
    case 'chunk':
      writer.u53(command.chunk).block(command.records);
      break;
    case 'commit':
      writer.u53(command.chunkCount).u53(command.keyCount);
      if (schemas !== undefined) {
        writeSchemas(writer, schemas);
        if (limits !== undefined) {
          writeLimits(writer, limits);
        }
      }
      break;
    case 'abort':
      break;
  }
}

/**
 * Reads what {@link writeRestoreCommand} wrote; `records` is a view of the input.
 *
 * @throws MalformedBytesError, NewerFormatError.
 */
export function readRestoreCommand(reader: ByteReader): RestoreCommand {
  const step = reader.u8();
  const id = reader.text();
  if (!isRestoreId(id)) {
    throw new MalformedBytesError('the id of a restore is invalid');
  }
  const base = { kind: 'restore', id } as const;
  switch (step) {
    case stepBytes.begin:
      return { ...base, step: 'begin', backupRevision: reader.u53(), bump: reader.u53() };
    case stepBytes.chunk:
      return { ...base, step: 'chunk', chunk: reader.u53(), records: reader.block() };
    case stepBytes.commit:
      return { ...base, step: 'commit', chunkCount: reader.u53(), keyCount: reader.u53() };
    case stepBytes.commitWithSchemas:
    case stepBytes.commitWithLimits:
      return {
        ...base,
        step: 'commit',
        chunkCount: reader.u53(),
        keyCount: reader.u53(),
        schemas: readSchemas(reader),
        ...(step === stepBytes.commitWithLimits && { limits: readLimits(reader) }),
      };
    case stepBytes.abort:
      return { ...base, step: 'abort' };
    default:
      throw new NewerFormatError(`a restore has no step ${step}`);
  }
}

/** Whether `text` is a valid id of a restore: 1 to {@link restoreIdLengthMax} visible ASCII characters. */
export function isRestoreId(text: string): boolean {
  return isVisibleAscii(text, restoreIdLengthMax);
}
