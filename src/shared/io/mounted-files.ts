import { readFile } from 'node:fs/promises';
import { FileQueue } from './file-queue.js';
import type { HangListener } from './file-queue.js';
import { decodeFileText, encodingFault } from './file-text.js';

/** One for all files, because any of them may share a volume. */
const queue = new FileQueue();

/** Reads a file that is replaced while the process runs, such as a certificate. @throws as {@link FileQueue.run} does. */
export function readMountedFile(path: string, onHang?: HangListener): Promise<Buffer> {
  return queue.run(path, () => readFile(path), onHang);
}

/** Reads one file repeatedly. A call on a hung volume keeps waiting, so a slow file still yields its content. Further calls throw. */
export function mountedFileReader(path: string): () => Promise<Buffer> {
  let hang: Error | null = null;
  return async () => {
    if (hang !== null) {
      throw hang;
    }
    return readMountedFile(path, (error) => {
      hang = error;
    }).finally(() => {
      hang = null;
    });
  };
}

/** As {@link readMountedFile}. It also throws if the file is not text. */
export async function readMountedText(path: string): Promise<string> {
  const text = decodeFileText(await readMountedFile(path));
  if (text === null) {
    throw new Error(`${path} ${encodingFault}`);
  }
  return text;
}
