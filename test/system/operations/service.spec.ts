import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { MachineCopy } from './machine-copy.js';
import { blocks, programOf, runOnCopy, turnsOf } from '../../support/operations/page.js';
import { describeIf } from '../../support/optional.js';

const run = promisify(execFile);
const makeArchive = fileURLToPath(new URL('../../../scripts/make-archive.mjs', import.meta.url));

const folder = mkdtempSync(join(tmpdir(), 'raftdb-machine-'));
const copied = mkdtempSync(join(tmpdir(), 'raftdb-copied-'));
const describeWhereAllowed = describeIf(MachineCopy.isAllowed(folder, copied));
const unit = blocks.find(({ language }) => language === 'ini')?.lines ?? [];

/** Makes the archives that the page names of one of this checkout: they differ in their versions alone. */
const makeReleases = `set -e
mkdir release
tar -xzf raftdb-*.tar.gz -C release --strip-components=1
rm raftdb-*.tar.gz
for version in 0.7.0 0.8.0; do
  sed -i 's/"version": "[^"]*"/"version": "'$version'"/' release/lib/package.json
  tar -c --use-compress-program='gzip -1' -f "raftdb-$version-linux-x64.tar.gz" release
  sha256sum "raftdb-$version-linux-x64.tar.gz" >"raftdb-$version-linux-x64.tar.gz.sha256"
done`;

/** Lines of root in a section, but for those that fetch something. */
function linesOfRoot(section: string, host: string): string[] {
  const turns = blocks.filter((block) => block.section === section && block.language === 'sh').flatMap(turnsOf);
  const lines = turns.filter((turn) => turn.isRoot && turn.host === host).flatMap((turn) => turn.lines);
  return lines.filter((line) => [...runOnCopy, 'raftd'].includes(programOf(line)));
}

describeWhereAllowed('what root types on a machine, one section after the other', () => {
  let copy: MachineCopy;

  async function follow(section: string, host = 'each machine'): Promise<string[]> {
    const outputs: string[] = [];
    for (const line of linesOfRoot(section, host)) {
      // No systemd runs in the copy: what it would start is started by the test.
      outputs.push(await copy.run(line.replace('systemctl enable --now ', 'systemctl enable ')));
    }
    return outputs;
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
  });

  afterAll(async () => {
    await copy.destroy();
    rmSync(folder, { recursive: true, force: true });
    rmSync(copied, { recursive: true, force: true });
  });

  it('Install: each name has an address that others reach, and the programs are on the path', async () => {
    const outputs = await follow('Install');
    expect(outputs.join('')).toMatch(/^127\.78\.\d+\.1 +host-01\n127\.78\.\d+\.2 +host-02\n127\.78\.\d+\.3 +host-03\n/);
    expect(outputs.at(-1)).toContain('0.7.0');
    expect(await copy.run('raftctl --help')).toContain('The command-line client for raftdb.');
  });

  it('As a service: systemd takes the unit, whose program runs as its user and waits for the others', async () => {
    await copy.run(`cat >/etc/systemd/system/raftd.service <<'END'\n${unit.join('\n')}\nEND`);
    await follow('As a service');
    expect(await copy.run('systemctl is-enabled raftd')).toBe('enabled\n');
    const value = (key: string): string => unit.find((line) => line.startsWith(`${key}=`))?.slice(key.length + 1) ?? '';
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
    expect(await copy.run('stat --format "%U %a" /var/lib/raftdb')).toBe('raftdb 700\n');
  });

  it('Upgrade: what is installed beside the program starts only once `current` leads there', async () => {
    await follow('Upgrade');
    expect(await copy.run('raftd --version')).toContain('0.7.0');
    const lines = linesOfRoot('Upgrade', 'host-01').filter((line) => programOf(line) !== 'systemctl');
    expect(lines).toHaveLength(1);
    await copy.run(lines.join('\n'));
    expect(await copy.run('raftd --version')).toContain('0.8.0');
  });
});
