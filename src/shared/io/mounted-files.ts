import { readFile } from 'node:fs/promises';
import { FileQueue } from './file-queue.js';
import type { HangListener } from './file-queue.js';

/** One for all files, because any of them may share a volume. */
const queue = new FileQueue();

/** Reads a file that is replaced while the process runs, such as a certificate. @throws as {@link FileQueue.run} does. */
export function readMountedFile(path: string, onHang?: HangListener): Promise<Buffer> {
  return queue.run(path, () => readFile(path), onHang);
}
