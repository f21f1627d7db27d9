import type { ConnectionOptions } from 'node:tls';
import { readMountedText } from '../../shared/io/mounted-files.js';
import { asError } from '../../shared/lib/as-error.js';
import { StorageError } from '../errors/storage.errors.js';

const fileOptions = { sslrootcert: 'ca', sslcert: 'cert', sslkey: 'key' } as const;

interface DriverTls {
  readonly url: string;
  readonly ssl?: ConnectionOptions | false;
  readonly sslnegotiation?: string | undefined;
}

type UrlParameters = Readonly<Partial<Record<string, string>>>;

/**
 * Reads the TLS files that a URL names, which the driver would do synchronously for each connection. All TLS parameters then move
 * from the URL into options, because any that stayed would override those.
 *
 * @throws StorageError DISCONNECTED if a file cannot be read: certificates are replaced while nodes run.
 */
export async function loadTlsFiles(given: string): Promise<DriverTls> {
  const url = new URL(given);
  const parameters: UrlParameters = Object.fromEntries(url.searchParams);
  const files: ConnectionOptions = {};
  for (const [name, option] of Object.entries(fileOptions)) {
    const path = parameters[name];
    if (path !== undefined) {
      files[option] = await readTlsFile(name, path);
    }
  }
  if (Object.keys(files).length === 0) {
    return { url: given };
  }
  for (const name of [...Object.keys(fileOptions), 'ssl', 'sslmode', 'sslnegotiation']) {
    url.searchParams.delete(name);
  }
  const { sslmode, sslnegotiation } = parameters;
  return { url: url.href, ssl: sslmode !== 'disable' && { ...files, ...verificationOf(parameters) }, sslnegotiation };
}

async function readTlsFile(name: string, path: string): Promise<string> {
  try {
    return await readMountedText(path);
  } catch (cause) {
    const fault = `its parameter ${name} names ${path}, which cannot be read (${asError(cause).message})`;
    throw new StorageError('DISCONNECTED', `the Postgres server cannot be reached with this URL: ${fault}`, { cause });
  }
}

/** What the modes mean to the driver. A test compares the two. */
function verificationOf({ sslmode, sslrootcert, uselibpqcompat }: UrlParameters): ConnectionOptions {
  if (uselibpqcompat !== 'true') {
    return sslmode === 'no-verify' ? { rejectUnauthorized: false } : {};
  }
  if (sslrootcert !== undefined && (sslmode === 'require' || sslmode === 'verify-ca')) {
    return { checkServerIdentity: () => undefined };
  }
  if (sslmode === 'verify-ca') {
    throw new StorageError('UNUSABLE', 'sslmode=verify-ca needs a CA: add sslrootcert to the Postgres URL');
  }
  return sslmode === 'prefer' || sslmode === 'require' ? { rejectUnauthorized: false } : {};
}
