import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { environmentWithoutSettings } from '../../support/cluster/launched-node.js';
import { checkCapability, hasProgram } from '../../support/optional.js';

/**
 * Lays a file system over that of this machine, in a mount namespace of its own: what is changed there is seen there alone, and
 * gone with the last process. Lines are typed in the folder with the files that were copied to the machine.
 */
const prepare = `set -e
cd "$1"
mount -t tmpfs copy "$1"
cd "$1"
layer() { mkdir -p "$2-upper" "$2-work" "$3"; mount -t overlay -o "lowerdir=$1,upperdir=$2-upper,workdir=$2-work" copy "$3"; }
layer / machine root
mount --rbind /dev root/dev
mount --rbind /proc root/proc
mkdir root/copied
mount --bind "$2" root/copied
exec chroot root sh -c 'cd /copied && exec sh'`;

/** What ends the output of a line: its exit code between zeros. */
const end = /\0(\d+)\0$/;

/** A copy of this machine for what only root may do. */
export class MachineCopy {
  private readonly shell: ChildProcessWithoutNullStreams;

  /** Whether this machine lets us make a copy, and has systemd; where not, what is left out is said. */
  static isAllowed(folder: string, copied: string): boolean {
    const probe = ['--mount', 'sh', '-c', prepare, 'copy', folder, copied];
    const isCopied = (): boolean => spawnSync('unshare', probe, { input: 'command -v useradd' }).status === 0;
    return (
      ['unshare', 'systemctl', 'setpriv'].every((program) => hasProgram(program)) &&
      checkCapability('permission to mount an overlay of this machine', isCopied())
    );
  }

  /**
   * @param folder - An empty one.
   * @param copied - Holds the files that were copied to the machine.
   */
  constructor(folder: string, copied: string) {
    const env = environmentWithoutSettings();
    this.shell = spawn('unshare', ['--mount', 'sh', '-c', prepare, 'copy', folder, copied], { env });
  }

  /**
   * Runs a line to its end.
   * @param seen - Gets all output so far whenever there is more.
   * @returns What it printed. @throws where it fails.
   */
  async run(line: string, seen: (output: string) => void = () => undefined): Promise<string> {
    let output = '';
    this.shell.stdin.write(`(${line}\n) 2>&1 </dev/null; printf '\\0%d\\0' $?\n`);
    while (!end.test(output)) {
      const [piece] = (await once(this.shell.stdout, 'data')) as [Buffer];
      output += piece.toString();
      seen(output);
    }
    const printed = output.replace(end, '');
    if (end.exec(output)?.[1] !== '0') {
      throw new Error(`${line}\nends with ${end.exec(output)?.[1] ?? ''}: ${printed}`);
    }
    return printed;
  }

  async destroy(): Promise<void> {
    const ended = once(this.shell, 'exit');
    this.shell.stdin.end();
    await ended;
  }
}
