import { HungFileError } from '../../shared/io/file-queue.js';
import type { HangListener } from '../../shared/io/file-queue.js';
import { readMountedFile } from '../../shared/io/mounted-files.js';
import { CertificateError } from '../../shared/io/pem.js';

export { CertificateError };

/** The content of a file. @throws CertificateError. */
export async function readPemFile(path: string, onHang?: HangListener): Promise<Buffer> {
  const text = await readMountedFile(path, onHang).catch((error: unknown) => {
    throw new CertificateError(
      error instanceof HungFileError
        ? error.message
        : `${path} cannot be read (${messageOf(error)}): check the path, and that the node's user may read it`,
    );
  });
  if (text.length === 0) {
    throw new CertificateError(`${path} is empty: replace it with a PEM file`);
  }
  return text;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
