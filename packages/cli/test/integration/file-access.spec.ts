import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { updateFile } from '../../src/sync/synced-file.js';

/** Sets the attribute to its last argument if there is one, and prints it in hexadecimal. */
const xattr = `import os, sys
path, name, *value = sys.argv[1:]
if value: os.setxattr(path, name, bytes.fromhex(value[0]))
if name in os.listxattr(path): print(os.getxattr(path, name).hex(), end='')`;

/** In the kernel's form: user::rw-, user:61001:r--, group::---, mask::r--, other::---. */
const forOneUser = '0200000001000600ffffffff0200040049ee000004000000ffffffff10000400ffffffff20000000ffffffff';

function acl(path: string, kind: 'access' | 'default', ...value: string[]): string {
  return execFileSync('python3', ['-c', xattr, path, `system.posix_acl_${kind}`, ...value], { encoding: 'utf8' });
}

describeIf(process.platform === 'linux' && hasProgram('python3'))('a synced file', () => {
  const { PATH } = process.env;
  let file: string;

  beforeEach(() => {
    file = join(temporaryFolder(), 'file');
    writeFileSync(file, 'old');
    chmodSync(file, 0o640);
  });

  afterEach(() => {
    jest.restoreAllMocks();
  });

  async function replace(missing: readonly string[], mode?: number): Promise<readonly unknown[]> {
    if (missing.includes('ffi')) {
      jest.spyOn(process, 'getBuiltinModule').mockReturnValue(undefined);
    }
    process.env.PATH = missing.includes('cp') ? dirname(file) : PATH;
    await updateFile(file, Buffer.from('new'), { mode }).finally(() => (process.env.PATH = PATH));
    return [readFileSync(file, 'utf8'), statSync(file).mode & 0o777, acl(file, 'access')];
  }

  describe.each(['cp', 'ffi'])('without %s', (missing) => {
    it('keeps its ACL', async () => {
      acl(file, 'access', forOneUser);
      expect(await replace([missing])).toEqual(['new', 0o640, forOneUser]);
    });

    it('keeps its mode, and gains no ACL from its directory', async () => {
      acl(dirname(file), 'default', forOneUser);
      expect(await replace([missing])).toEqual(['new', 0o640, '']);
    });
  });

  it('is not opened to its group if nothing can copy an ACL, unless a mode is given', async () => {
    acl(file, 'access', forOneUser);
    await expect(replace(['cp', 'ffi'])).rejects.toThrow('pass --mode');
    expect([readFileSync(file, 'utf8'), acl(file, 'access')]).toEqual(['old', forOneUser]);
    expect(await replace(['cp', 'ffi'], 0o644)).toEqual(['new', 0o644, '']);
  });
});
