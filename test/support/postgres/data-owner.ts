import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isPortInUse } from '../ports.js';

/** The first ports of the cluster that a folder has the data of. */
export interface FirstPorts {
  readonly httpPort: number;
  readonly peerPort: number;
}

const file = 'ports.json';

/**
 * Why these ports cannot use the data in a folder; null: they can. The nodes find each other by the addresses that they know.
 *
 * @param fresh - Whether the data are to be removed.
 */
export async function objectionTo(folder: string, ports: FirstPorts, fresh: boolean): Promise<string | null> {
  const former = portsOf(folder);
  if (former === null || (former.httpPort === ports.httpPort && former.peerPort === ports.peerPort)) {
    return null;
  }
  const flags = `--http-port ${former.httpPort} --peer-port ${former.peerPort}`;
  if (await isPortInUse({ host: 'localhost', port: former.httpPort })) {
    return `${folder} has the data of a cluster that runs with ${flags}. Choose another folder with --data.`;
  }
  return fresh
    ? null
    : `${folder} has the data of a cluster with ${flags}. Use these, or choose another folder with --data.`;
}

export function notePorts(folder: string, { httpPort, peerPort }: FirstPorts): void {
  writeFileSync(join(folder, file), JSON.stringify({ httpPort, peerPort }));
}

function portsOf(folder: string): FirstPorts | null {
  try {
    return JSON.parse(readFileSync(join(folder, file), 'utf8')) as FirstPorts;
  } catch {
    return null;
  }
}
