import { join } from 'node:path';
import { readMountedFile } from '../../shared/io/mounted-files.js';
import type { JsonRequest } from './request-json.js';

/** What a pod needs for a request to the API server of Kubernetes. Read it for each one, since both files rotate. */
export async function readServiceAccount(folder: string): Promise<Pick<JsonRequest, 'ca' | 'bearer' | 'isDirect'>> {
  return {
    ca: await readMountedFile(join(folder, 'ca.crt')),
    bearer: (await readMountedFile(join(folder, 'token'))).toString().trim(),
    isDirect: true,
  };
}
