import { open } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { messageOf } from '../../../client/src/message-of.js';
import { CommandFailure } from '../exit-codes.js';
import { nameOf, standardInput } from '../input.js';
import { openTemporary } from '../temporary-file.js';

/** Input that can be read more than once: first to validate it, then to write it. */
export interface ImportFile {
  readonly name: string;
  chunks(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  close?(): Promise<void>;
}

const chunkBytes = 65_536;
/** Piped input up to this size needs no writable temporary directory. */
const inMemoryBytesMax = 8 * 2 ** 20;

export async function openImportFile(path: string): Promise<ImportFile> {
  const name = nameOf(path);
  if (path === '-') {
    return spool(name, standardInput());
  }
  const handle = await open(path);
  return (await handle.stat()).isFile() ? onDisk(name, handle) : spool(name, handle.createReadStream());
}

export function inMemory(name: string, text: string): ImportFile {
  const bytes = Buffer.from(text);
  const chunkAt = (_: unknown, index: number): Buffer => bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes);
  return { name, chunks: () => Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, chunkAt) };
}

async function spool(name: string, pipe: AsyncIterable<Uint8Array>): Promise<ImportFile> {
  const pending: Uint8Array[] = [];
  let bytes = 0;
  let handle: FileHandle | undefined;
  for await (const chunk of pipe) {
    pending.push(chunk);
    bytes += chunk.length;
    if (bytes > inMemoryBytesMax) {
      handle ??= await openTemporary().catch(explainSpoolError);
      await handle.appendFile(Buffer.concat(pending.splice(0))).catch(explainSpoolError);
    }
  }
  // The first chunk must hold the whole byte order mark.
  return handle === undefined
    ? { name, chunks: () => [Buffer.concat(pending.slice(0, 2)), ...pending.slice(2)] }
    : onDisk(name, handle);
}

function explainSpoolError(error: unknown): never {
  throw new CommandFailure(`Cannot buffer the input: ${messageOf(error)}. Set TMPDIR, or import from a file.`);
}

function onDisk(name: string, handle: FileHandle): ImportFile {
  async function* chunks(): AsyncGenerator<Uint8Array, void> {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(chunkBytes), position });
      if (bytesRead === 0) {
        return;
      }
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
  return { name, chunks, close: () => handle.close() };
}
