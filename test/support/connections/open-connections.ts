import { existsSync } from 'node:fs';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { checkCapability, describeIf } from '../optional.js';

/** `describe` for a suite that calls {@link openConnections}. */
export const describeWithProc = describeIf(checkCapability('the /proc file system', existsSync('/proc/self/net/tcp')));

/** The groups are inodes. See proc_net(5). */
const listeningRow = /^ *\d+: \S+ \S+ 0A(?: +\S+){5} +(\d+)/gm;
const unixRow = /^\w+:(?: +\S+){5} +(\d+)/gm;

/** Counts the TCP connections of a process by its descriptors, because the kernel's tables omit a socket that was reset. */
export async function openConnections(pid: number | null | undefined): Promise<number> {
  const folder = `/proc/${String(pid)}`;
  const descriptors = await readdir(`${folder}/fd`);
  const links = await Promise.all(descriptors.map((name) => readlink(`${folder}/fd/${name}`).catch(() => '')));
  const others = [
    ...(await readFile(`${folder}/net/tcp`, 'latin1')).matchAll(listeningRow),
    ...(await readFile(`${folder}/net/unix`, 'latin1')).matchAll(unixRow),
  ].map(([, inode = '']) => `socket:[${inode}]`);
  return links.filter((link) => link.startsWith('socket:') && !others.includes(link)).length;
}
