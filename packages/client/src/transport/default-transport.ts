import { accessSync, constants } from 'node:fs';
import { isBareRootSecret } from '../../../../src/shared/protocol/tokens.js';
import { decodeFileText, encodingFault } from '../../../../src/shared/io/file-text.js';
import { mountedFileReader } from '../../../../src/shared/io/mounted-files.js';
import { NodeTransport } from './node-transport.js';
import type { ScopedTransport, TlsOptions } from './transport.js';

/** The transport of a client that is given none. The build for browsers has default-transport.browser.ts in its place. */
export function defaultTransport(tls: TlsOptions | undefined, hostNames: readonly string[] = []): ScopedTransport {
  return new NodeTransport(tls, { hostNames });
}

/** Reads the option `tokenFile`. @throws TypeError, without the path, which may be a token by mistake. */
export function tokenFileReader(path: string): () => Promise<string> {
  try {
    accessSync(path, constants.R_OK);
  } catch (error) {
    // oxlint-disable-next-line preserve-caught-error -- the cause has the path
    throw new TypeError(`RaftdbClient: tokenFile cannot be read (${String((error as { code?: string }).code)}).`);
  }
  const read = mountedFileReader(path);
  return async () => {
    const token = decodeFileText(await read())?.trim();
    if (token === undefined) {
      throw new Error(`${path} ${encodingFault}`);
    }
    return isBareRootSecret(token) ? `root.${token}` : token;
  };
}
