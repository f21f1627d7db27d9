import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { freePorts } from '../../../support/ports.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import { hasProgram, mayRun } from '../../../support/optional.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const names = ['cluster-host-01', 'cluster-host-02', 'cluster-host-03'];

/** Namespaces of Linux give each node a host name and an /etc/hosts of its own, and all of them a network that nobody else is in. */
const mayUnshare =
  hasProgram('ip', ['-V']) && mayRun('unshare', ['--net', '--mount', '--uts', 'ip', 'link', 'set', 'lo', 'up']);

let folder: string;
let network: ChildProcess;
let nodes: NodeProcess[];

beforeEach(() => {
  folder = temporaryFolder();
  nodes = [];
});

afterEach(async () => {
  await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
  network.kill();
});

/** A host whose installer wrote its name into /etc/hosts; the others are known by other addresses, as from a name service. */
async function startHost(name: string, join_: readonly string[], port: number): Promise<NodeProcess> {
  const others = names.filter((other) => other !== name).map((other, index) => `127.0.0.${11 + index} ${other}`);
  const hostsFile = join(folder, `${name}.hosts`);
  await writeFile(hostsFile, ['127.0.0.1 localhost', `127.0.1.1 ${name}`, ...others, ''].join('\n'));
  const setUp = 'hostname "$1" && mount --bind "$2" /etc/hosts && shift 2 && exec "$@"';
  const inNetwork = ['nsenter', `--net=/proc/${network.pid ?? 0}/ns/net`, 'unshare', '--mount', '--uts'];
  const place = { id: name, http: `${name}:${port}`, raft: `${name}:${port + 1}`, folder };
  const node = new NodeProcess(place, [], [...inNetwork, 'sh', '-c', setUp, 'sh', name, hostsFile]);
  node.start(...join_);
  nodes.push(node);
  return node;
}

(mayUnshare ? it : it.skip)('three hosts whose own names are loopback addresses to them form a cluster', async () => {
  network = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && echo up && exec sleep 600'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await new Promise((resolve) => network.stdout?.once('data', resolve));
  const ports = (await freePorts(1)).flatMap((port) => [port, port + 2, port + 4]);
  const [first, ...others] = names;
  const founder = await startHost(first ?? '', [], at(ports, 0));
  for (const [index, name] of others.entries()) {
    await startHost(name, ['-join', `${first ?? ''}:${at(ports, 0)}`], at(ports, index + 1));
  }
  await founder.says('cluster-host-01 is 127.0.1.1 on this machine, and is its host name');
  await Promise.all(nodes.map((node) => node.says('ready: requests are answered')));
  await Promise.all(
    nodes.map((node) => node.says(`members are now ${names.map((name) => `${name} (voter)`).join(', ')}`)),
  );
  expect(await Promise.all(nodes.map((node) => node.stop('SIGTERM')))).toEqual([0, 0, 0]);
});
