import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { MachineCopy } from './machine-copy.js';
import { at } from '../../../src/shared/lib/assert.js';
import { describeIf } from '../../support/optional.js';
import { operation } from './machines.js';

const run = promisify(execFile);
const makeArchive = fileURLToPath(new URL('../../../scripts/make-archive.mjs', import.meta.url));

const folder = mkdtempSync(join(tmpdir(), 'raftdb-machine-'));
const copied = mkdtempSync(join(tmpdir(), 'raftdb-copied-'));
const describeWhereAllowed = describeIf(MachineCopy.isAllowed(folder, copied));

/** Makes the archives that the page names of one of this checkout: they differ in their versions alone. */
const makeReleases = `set -e
mkdir release
tar -xzf raftdb-*.tar.gz -C release --strip-components=1
rm raftdb-*.tar.gz
for version in 0.9.0 0.10.0; do
  sed -i 's/"version": "[^"]*"/"version": "'$version'"/' release/lib/package.json
  tar -c --use-compress-program='gzip -1' -f "raftdb-$version-linux-x64.tar.gz" release
  sha256sum "raftdb-$version-linux-x64.tar.gz" >"raftdb-$version-linux-x64.tar.gz.sha256"
done`;

/** The copy is the admin machine and every host at once. No systemd runs in it. */
const localPrograms = {
  ssh: 'shift; exec sh -c "$*"',
  scp: 'exec cp $(echo "$*" | sed "s/root@[^:]*://")',
  systemctl: '[ "$1" = daemon-reload ] || exec /bin/systemctl "$@"',
};

describeWhereAllowed('the installation on a machine, as root', () => {
  let copy: MachineCopy;

  function follow(steps: readonly { readonly script: string }[]): Promise<string> {
    return copy.run(['set -e', ...steps.map(({ script }) => script)].join('\n'));
  }

  beforeAll(async () => {
    await run(process.execPath, [makeArchive, '--to', copied]);
    await run('sh', ['-c', makeReleases], { cwd: copied });
    copy = new MachineCopy(folder, copied);
    // As an installer leaves the file, and people add the others.
    const network = `127.78.${process.pid & 0xff}`;
    const names = ['127.0.1.1 host-01', ...[1, 2, 3].map((host) => `${network}.${host} host-0${host}`)];
    await copy.run(`printf '%s\\n' ${names.map((name) => `'${name}'`).join(' ')} >/etc/hosts`);
    await copy.run('if getent passwd raftdb; then userdel raftdb; fi');
    for (const [name, script] of Object.entries(localPrograms)) {
      await copy.run(`cd /usr/local/bin && printf '#!/bin/sh\\n%s\\n' '${script}' >${name} && chmod +x ${name}`);
    }
  });

  afterAll(async () => {
    await copy.destroy();
    rmSync(folder, { recursive: true, force: true });
    rmSync(copied, { recursive: true, force: true });
  });

  it('puts the programs on the path, and gives each name an address that others reach', async () => {
    expect(await follow(operation('machines', 'Prepare the machines'))).toMatch(
      /^0\.9\.0\n127\.78\.\d+\.1 +host-01\n127\.78\.\d+\.2 +host-02\n127\.78\.\d+\.3 +host-03\n/m,
    );
    expect(await copy.run('raftctl --help')).toContain('The command-line client for raftdb.');
  });

  it('deploys a unit that systemd accepts, whose user can read the secrets and waits for the other nodes', async () => {
    await follow(operation('machines', 'Configure the cluster'));
    expect(await copy.run('systemctl --quiet enable raftd && systemctl is-enabled raftd')).toBe('enabled\n');
    const unit = await copy.run('cat /etc/systemd/system/raftd.service');
    const value = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(unit)?.[1] ?? '';
    const user = value('User');
    const asUser = `setpriv --reuid=${user} --regid=${user} --clear-groups`;
    let pid: number | null = null;
    await copy.run(`sh -c 'echo process $$; exec ${asUser} ${value('ExecStart')}'`, (output) => {
      if (pid === null && output.includes('waiting to bootstrap the cluster')) {
        pid = Number(/^process (\d+)$/m.exec(output)?.[1]);
        process.kill(pid, 'SIGTERM');
      }
    });
    expect(pid).not.toBeNull();
    const folders = `/etc/raftdb /var/lib/${value('StateDirectory')}/data`;
    expect(await copy.run(`stat --format "%U %a" ${folders}`)).toBe('raftdb 700\nraftdb 700\n');
    expect(await copy.run('ls /etc/raftdb')).not.toContain('ca.key');
  });

  it('unpacks a new version, which starts only once `current` leads there', async () => {
    const steps = operation('machines', 'Upgrade');
    await follow(steps.slice(0, 1));
    expect(await copy.run('raftd --version')).toContain('0.9.0');
    await copy.run(String(/ln -sfn \S+ \S+/.exec(at(steps, 1).script)));
    expect(await copy.run('raftd --version')).toContain('0.10.0');
  });
});
