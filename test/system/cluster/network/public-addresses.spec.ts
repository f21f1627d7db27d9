import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import { describeIf } from '../../../support/optional.js';
import { program } from '../../../support/raftctl.js';
import { valid, writeTlsFolder } from '../../../support/tls-folder.js';
import { Machines, mayLinkMachines } from './machines.js';

const secret = 'r'.repeat(40);

describeIf(mayLinkMachines)('nodes at public addresses', () => {
  const machines = new Machines();
  const put = (from: number, to: number, ...args: string[]): Promise<string> =>
    machines.curl(from, '-X', 'PUT', '-d', '1', ...args, `192.0.2.${to}:8091/key/a`);
  const rootFlags = (): string[] => {
    writeFileSync(join(machines.folder, 'root'), secret);
    return ['--root-token-file', join(machines.folder, 'root')];
  };

  it('find a leader that is neither in their --join nor in their configuration', async () => {
    const accept = ['--accept-networks', '192.0.2.0/30'];
    await machines.node(1, ...accept).ready();
    await machines.node(2, ...accept, '--join', '192.0.2.1:8091').ready();
    // It joins through a follower, and then misses that node 4 becomes the leader.
    const lagging = machines.node(3, '--join', '192.0.2.2:8091');
    await lagging.ready();
    await lagging.stop();
    machines.setHosts('192.0.2.4 fourth\n');
    await machines.node(4, '--join', '192.0.2.1:8091').ready();
    expect(await machines.curl(1, '-d', '{"id": "n4"}', '192.0.2.1:8091/cluster/leader')).toMatch(/ 200$/);
    machines.setHosts('');

    await machines.node(3).ready();
    expect(await put(3, 3)).toMatch(/ 20\d$/);
  });

  it.each(['without', 'beside'])('refuse a stranger at the peer port %s TLS, and tell it why', async (how) => {
    await writeTlsFolder(machines.folder, await makeAuthority('test', valid), ['192.0.2.1']);
    const tls =
      how === 'beside' ? ['--tls-dir', machines.folder, '--tls-mode', 'accept', '--peer-tls-mode', 'accept'] : [];
    machines.setHosts('192.0.2.2 second\n');
    const first = machines.node(1, ...tls);
    await first.ready();
    const second = machines.node(2, '--learner', '--join', '192.0.2.1:8091');
    await second.ready();
    await second.stop();
    await machines.run(2, 'ip', 'address', 'add', '192.0.2.22/24', 'dev', 'eth0');
    await machines.run(2, 'ip', 'route', 'add', '192.0.2.1', 'dev', 'eth0', 'src', '192.0.2.22');

    await machines.node(2).says('it refuses the public address of this node');
    await first.says('connection from 192.0.2.22 was refused: publicAddress');
  });

  it('need TLS beside tokens, or consent', async () => {
    const refused = machines.node(1, ...rootFlags());
    expect(await refused.exitCode).toBe(2);
    expect(refused.output).toMatch(/--tls-dir, or --peer-tls-mode accept/);

    const flags = [...rootFlags(), '--peer-tls-mode', 'accept'];
    await machines.node(1, ...flags).ready();
    await machines.node(2, ...flags, '--join', '192.0.2.1:8091').ready();
    expect(await put(4, 2)).toMatch(/ 401$/);
    expect(await put(4, 2, '-H', `Authorization: Bearer root.${secret}`)).toMatch(/ 20\d$/);
  });

  it('get a token in clear text only by http://', async () => {
    await machines.node(1, ...rootFlags(), '--peer-tls-mode', 'accept').ready();
    const list = (endpoint: string) =>
      machines.start(4, [process.execPath, program, '--endpoints', endpoint, '--timeout', '2s', 'ls'], {
        RAFTDB_TOKEN: `root.${secret}`,
      });

    await list('192.0.2.1').says(
      'https://192.0.2.1:8091 serves plain HTTP, not TLS. Enable TLS at the node, or write http://192.0.2.1:8091 ',
    );
    expect(await list('http://192.0.2.1:8091').exitCode).toBe(0);
  });
});
