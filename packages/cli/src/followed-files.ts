/* The token file and the TLS files, which are replaced while a command runs. A pipe can be read only once, and is not followed. */
import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { mountedFileReader, readMountedFile } from '../../../src/shared/io/mounted-files.js';
import type { ClientOptions, RaftdbClient, TlsOptions } from '../../client/src/index.js';
import { messageOf } from '../../client/src/message-of.js';
import { noToken } from '../../client/src/requests/attempts/token-source.js';
import { Endpoints } from '../../client/src/requests/endpoints.js';
import { systemRuntime } from '../../client/src/runtime.js';
import { secureContextOf } from '../../client/src/transport/connections.js';
import { decodeSettings } from './input.js';
import { printable } from './output/escape.js';
import { expanded, tokenOf } from './settings-files.js';

const rereadMs = 5000;

/** The options of a client that reads its token from the file again. @param options - With the token that the file had at the start. */
export function followingTokenFile(options: ClientOptions, file: string): ClientOptions {
  if (!isFile(file)) {
    return options;
  }
  const name = `--token-file ${file}`;
  const read = mountedFileReader(expanded(file));
  const urlsWith = (token: unknown): string =>
    new Endpoints({ ...options, token }, systemRuntime).urls.map(({ href }) => href).join();
  const endpoints = urlsWith(options.token);
  let wasFilled = options.token !== undefined;
  const wouldTravelInClear = !wasFilled && endpoints !== urlsWith('any');
  const token = async (): Promise<string> => {
    const text = decodeSettings(await read(), name);
    // A file that is emptied later is being rewritten, and its former token stays in use.
    wasFilled ||= text.trim() !== '';
    if (wasFilled && wouldTravelInClear) {
      throw new Error(
        `${name} was empty at the start, and its token would travel in clear text. Restart raftctl to use HTTPS, or write the endpoints with http://`,
      );
    }
    return wasFilled ? tokenOf(text, name) : noToken;
  };
  return { ...options, endpoints, token };
}

/**
 * Gives the client's new connections the present files, until the client is closed. A set that is invalid or only partly replaced
 * changes nothing, and is reported if it is still so at the next look.
 *
 * @param contents - Of the files at the start.
 */
export async function followTlsFiles(
  client: RaftdbClient,
  files: Readonly<Record<keyof TlsOptions, string | undefined>>,
  contents: TlsOptions,
): Promise<void> {
  const { requester } = client.parts;
  const followed = Object.entries(files).filter((each): each is [string, string] => isFile(each[1]));
  let inUse = contents;
  let faults = 0;
  while (await requester.lifecycle.requests.pause(rereadMs)) {
    try {
      const found = await reread(inUse, followed);
      if (!isDeepStrictEqual(found, inUse)) {
        secureContextOf(found);
        requester.replaceTls(found);
        inUse = found;
        process.stderr.write('The TLS files have changed. New connections use them.\n');
      }
      faults = 0;
    } catch (error) {
      faults += 1;
      if (faults === 2) {
        process.stderr.write(`The previous TLS files stay in use: ${printable(messageOf(error))}\n`);
      }
    }
  }
}

async function reread(inUse: TlsOptions, files: readonly (readonly [string, string])[]): Promise<TlsOptions> {
  const found: Record<string, string | Uint8Array> = { ...inUse };
  for (const [option, file] of files) {
    const bytes = await readMountedFile(expanded(file));
    // The client takes an empty option for a missing one, and would trust the public authorities instead.
    if (bytes.length === 0 && found[option]?.length !== 0) {
      throw new Error(`${file} is empty`);
    }
    found[option] = bytes;
  }
  return found;
}

function isFile(file: string | undefined): boolean {
  return file !== undefined && statSync(expanded(file), { throwIfNoEntry: false })?.isFile() === true;
}
