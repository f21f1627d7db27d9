import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { RaftdbClient } from '../../packages/client/src/index.js';
import { UsageError } from './command.js';

/** The client class of a built checkout. @throws As {@link builtClientUrl}. */
export async function builtClient(checkout: string): Promise<typeof RaftdbClient> {
  return ((await import(builtClientUrl(checkout))) as { RaftdbClient: typeof RaftdbClient }).RaftdbClient;
}

/** @throws UsageError when the packages of the checkout are not built. */
export function builtClientUrl(checkout: string): string {
  const file = resolve(checkout, 'packages', 'client', 'dist', 'index.mjs');
  if (!existsSync(file)) {
    throw new UsageError(`there is no ${file}: run npm run build:packages in ${checkout}`);
  }
  return pathToFileURL(file).href;
}
