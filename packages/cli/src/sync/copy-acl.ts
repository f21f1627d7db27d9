import { execFile } from 'node:child_process';
import type * as Ffi from 'node:ffi';
import { promisify } from 'node:util';

interface Files {
  readonly from: string;
  readonly to: string;
}

/** Where Linux keeps a file's ACL: acl(5), xattr(7). */
const attribute = 'system.posix_acl_access';
const attributeBytesMax = 65_536;

const signatures = {
  getxattr: { arguments: ['string', 'string', 'buffer', 'u64'], return: 'i64' },
  setxattr: { arguments: ['string', 'string', 'buffer', 'u64', 'i32'], return: 'i32' },
  removexattr: { arguments: ['string', 'string'], return: 'i32' },
} as const;

/**
 * Gives a file the POSIX ACL of another, or removes what it has inherited from its directory if the other has none. In a file
 * with an ACL, the group's bits of the mode are only a mask, so the mode alone would give the group what was meant for single users.
 *
 * @returns False if the ACLs may still differ.
 */
export async function copyAcl(files: Files): Promise<boolean> {
  if (process.platform !== 'linux') {
    return true;
  }
  try {
    return copyByLibc(files);
  } catch {
    return copyByGnuCp(files).catch(() => false);
  }
}

/** @throws in a build of Node that lacks `node:ffi`. */
function copyByLibc({ from, to }: Files): boolean {
  const { lib, functions } = loadFfi().dlopen(null, signatures);
  const acl = Buffer.alloc(attributeBytesMax);
  const read = (file: string): bigint => functions.getxattr(file, attribute, acl, BigInt(acl.length));
  try {
    const bytes = read(from);
    return bytes > 0n
      ? functions.setxattr(to, attribute, acl, bytes, 0) === 0
      : read(to) <= 0n || functions.removexattr(to, attribute) === 0;
  } finally {
    lib.close();
  }
}

/** Without the warning that the module is experimental, on which no user can act. */
function loadFfi(): typeof Ffi {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:ffi');
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Other programs of that name lack these options, or accept them without copying the ACL. */
async function copyByGnuCp({ from, to }: Files): Promise<boolean> {
  const cp = (...args: string[]): Promise<{ readonly stdout: string }> =>
    promisify(execFile)('cp', args, { env: process.env });
  if (!(await cp('--version')).stdout.includes('(GNU coreutils)')) {
    return false;
  }
  await cp('--attributes-only', '--preserve=mode', '--', from, to);
  return true;
}
