import { execFileSync } from 'node:child_process';
import { shippedNode } from '../../../support/cluster/shipped-node.js';
import { jwtSeconds } from './issuer.js';
import type { Site } from './site.js';

/** The set-up of a run, and a notice for each part that this machine lacks. */
export function describeSite({ nameServers }: Site, storage: string): string[] {
  const version = execFileSync(shippedNode, ['--version'], { encoding: 'utf8' }).trim();
  const names = `host names from ${nameServers === null ? 'a file' : 'two name servers'}`;
  return [
    `set-up: Node.js ${version}, ${storage}, TLS on all ports, ${names}, tokens, JWTs of ${jwtSeconds} s, schemas`,
    ...('SHIPPED_NODE' in process.env
      ? []
      : ["notice: this is the machine's Node.js; for the image's, export the variable that .ci/install-node prints"]),
    ...(nameServers === null
      ? ['notice: the dns faults are skipped, because they need root and mount namespaces']
      : []),
  ];
}
