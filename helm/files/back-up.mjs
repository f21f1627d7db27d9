// Run by the CronJob: writes a backup of all keys into a folder and keeps the newest. Where the variable RESTORE names a
// backup of that folder, or is `latest`, all keys are replaced by those of it.
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, openAsBlob } from 'node:fs';
import { open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

const { BASE_URL, BACKUPS, KEEP, RESTORE, JOB_UID, TOKEN } = process.env;
const authorization = TOKEN === undefined ? {} : { authorization: `Bearer ${TOKEN.trim()}` };
const digestBytes = 32;

/** Names of the backups that are whole, the oldest first. */
async function stored() {
  return (await readdir(BACKUPS)).filter((name) => /^raftdb-.*\.backup$/.test(name)).sort();
}

async function ask(path, { headers, ...init } = {}) {
  const response = await fetch(`${BASE_URL}${path}`, { ...init, headers: { ...headers, ...authorization } });
  if (!response.ok) {
    throw new Error(`${BASE_URL}${path} answers ${response.status}: ${await response.text()}`);
  }
  return response;
}

/** A backup ends with the SHA-256 of everything before it. */
async function isWhole(file) {
  const { size } = await stat(file);
  const hash = createHash('sha256');
  const end = [];
  for await (const piece of createReadStream(file, { end: Math.max(size - digestBytes - 1, 0) })) {
    hash.update(piece);
  }
  for await (const piece of createReadStream(file, { start: Math.max(size - digestBytes, 0) })) {
    end.push(piece);
  }
  return Buffer.concat(end).equals(hash.digest());
}

async function syncFolder() {
  const folder = await open(BACKUPS, 'r');
  try {
    await folder.sync();
  } catch (error) {
    // Some network file systems cannot sync a directory.
    if (error.code !== 'EINVAL' && error.code !== 'ENOTSUP') {
      throw error;
    }
  } finally {
    await folder.close();
  }
}

async function backUp() {
  const name = `raftdb-${new Date().toISOString().replaceAll(':', '-')}.backup`;
  const part = join(BACKUPS, 'unfinished');
  const { body, headers } = await ask('/backup');
  await pipeline(Readable.fromWeb(body), createWriteStream(part, { flush: true }));
  if (!(await isWhole(part))) {
    throw new Error('the backup did not arrive whole');
  }
  await rename(part, join(BACKUPS, name));
  // The new name must be on the disk before older backups are deleted.
  await syncFolder();
  const surplus = (await stored()).slice(0, -Number(KEEP));
  await Promise.all(surplus.map((each) => rm(join(BACKUPS, each))));
  console.log(`${name} has all keys at revision ${headers.get('raftdb-revision')}`);
}

async function restore() {
  const names = await stored();
  const name = RESTORE === 'latest' ? names.at(-1) : RESTORE;
  if (!names.includes(name)) {
    throw new Error(`there is no backup ${name}; there are: ${names.join(', ')}`);
  }
  // A further pod of the same job repeats the request: it takes effect once.
  const headers = { 'Idempotency-Key': JOB_UID };
  const answer = await ask('/restore', { method: 'POST', headers, body: await openAsBlob(join(BACKUPS, name)) });
  console.log(`${name} was restored: ${await answer.text()}`);
}

await (RESTORE ? restore() : backUp());
