import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { mainFile } from '../../../support/cluster/build.js';
import { describeWithHelm, render } from '../../../support/helm/helm.js';
import { one } from '../../../support/helm/manifests.js';
import { describeIf } from '../../../support/optional.js';
import { valid, writeTlsFolder } from '../../../support/tls-folder.js';
import { Machines, mayLinkMachines } from './machines.js';

const node = process.execPath;
const { scripts } = JSON.parse(readFileSync('package.json', 'utf8')) as { scripts: Record<string, string> };
const compose = parse(readFileSync('docker-compose.yml', 'utf8')) as {
  services: Record<string, { command: string[]; ports: string[] }>;
};

describeIf(mayLinkMachines)('without options, a caller from the internet gets nothing', () => {
  const machines = new Machines();
  const data = (): string => join(machines.folder, 'data');
  /** The program runs on machine 1. */
  const stranger = (port = 8091): Promise<string> =>
    machines.curl(4, '-X', 'PUT', '-d', '1', `192.0.2.1:${port}/key/a`);
  const listening = async (): Promise<string[]> =>
    (await machines.run(1, 'ss', '--listening', '--tcp', '--numeric', '--no-header')).match(/\S+(?=:\d+ )/g) ?? [];
  const module = (source: string): string[] => [
    node,
    '--input-type=module',
    '--eval',
    `${source}; console.log('ready'); process.stdin.resume()`,
  ];

  it.each<[string, () => string[]]>([
    ['raftd', () => [node, mainFile, data()]],
    ['npm start', () => [...String(scripts.start).split(' '), data()]],
    ['npm run cluster', () => [node, '--import=tsx', 'scripts/cluster.ts', '--data', data()]],
    [
      'startNode',
      () =>
        module(
          "const node = await (await import('raftdb')).startNode(); process.on('SIGTERM', () => node.stop().then(process.exit))",
        ),
    ],
  ])('%s listens only on loopback', async (_way, command) => {
    await machines.start(1, command()).says('ready');
    const hosts = await listening();
    expect(hosts.length).toBeGreaterThan(1);
    expect(hosts.filter((host) => !['127.0.0.1', '[::1]'].includes(host))).toEqual([]);
    expect(await stranger()).toBe('unreachable');
  });

  it('the test server opens no port', async () => {
    await machines.start(1, module("await (await import('raftdb-client/testing')).TestServer.start()")).says('ready');
    expect(await listening()).toEqual([]);
  });

  it('the compose file publishes its ports only on loopback', () => {
    const ports = Object.values(compose.services).flatMap((service) => service.ports);
    expect(ports.map((port) => port.split(':')[0])).toEqual(['127.0.0.1', '127.0.0.1', '127.0.0.1']);
  });

  it('the original commands, which the image runs in the compose file, form a cluster on public addresses', async () => {
    const services = Object.entries(compose.services);
    machines.setHosts(services.map(([name], place) => `192.0.2.${place + 1} ${name}\n`).join(''));
    const members = services.map(([name, { command }], place) =>
      machines.start(place + 1, [node, mainFile, ...command, join(machines.folder, name)]),
    );
    await Promise.all(members.map((member) => member.ready()));
    expect(await machines.curl(3, '-X', 'PUT', '-d', '1', '192.0.2.2:8091/key/a')).toMatch(/ 20\d$/);

    expect(await stranger()).toMatch(/192\.0\.2\.4 is a public address.*--accept-networks.* 403$/s);
    await members[0]?.says('the public address 192.0.2.4 was refused');
    const joining = machines.node(4, '-join', '192.0.2.1:8091');
    await joining.says('is a public address');
  });

  describeWithHelm('or from another pod', () => {
    it('of the chart', async () => {
      const { folder } = machines;
      await writeTlsFolder(folder, await makeAuthority('test', valid), ['192.0.2.1']);
      writeFileSync(join(folder, 'root-token'), 'r'.repeat(40));
      const flags = one(render(), 'StatefulSet')
        .spec.template.spec.containers[0].args.filter((arg) => /^--(?:[a-z-]*(?:tls|token)|accept)/.test(arg))
        .map((arg) => arg.replace(/\/etc\/raftdb-\w+/, folder));
      await machines.node(1, ...flags).ready();
      await machines.run(4, 'ip', 'address', 'add', '10.0.0.4/32', 'dev', 'eth0');
      await machines.run(1, 'ip', 'route', 'add', '10.0.0.4', 'dev', 'eth0');
      const pod = (url: string): Promise<string> => machines.curl(4, '--interface', '10.0.0.4', '--insecure', url);

      expect(await pod('https://192.0.2.1:8091/key/a')).toMatch(/ 401$/);
      expect(await pod('http://192.0.2.1:8091/key/a')).toMatch(/ 400$/);
    });
  });
});
