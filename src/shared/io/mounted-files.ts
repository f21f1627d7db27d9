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

/** As {@link readMountedFile}. It also throws if the file is not text. */
export async function readMountedText(path: string): Promise<string> {
  const text = decodeFileText(await readMountedFile(path));
  if (text === null) {
    throw new Error(`${path} ${encodingFault}`);
  }
  return text;
}
